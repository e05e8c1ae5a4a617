/** Implements the methods of `StoreService` for the content of files. The node never opens a client's file itself. */
import type { FilesStatus, StoreFiles } from "@lattice/files";
import { assertMayUseSchema, ownRole, type Store } from "@lattice/kernel";
import { encodeFileRef, isFileRef, LatticeError, type FileRef } from "@lattice/model";
import type { Node } from "@lattice/node";
import type { daemon, StoreServiceClient } from "@lattice/proto";
import type { Handlers } from "../handlers.ts";
import { pageOf } from "./list-page.ts";
import { memberLabel } from "./receipts-reply.ts";

const NAME_COUNT_MAX = 4;

type FileHandlers = Pick<
  Handlers<StoreServiceClient>,
  "putChunk" | "putFile" | "readFile" | "listFiles" | "setFileFetching" | "freeFiles"
>;

export function fileHandlers(node: Node): FileHandlers {
  return {
    putChunk: async ({ store, data }) => ({ hash: await (await writable(node, store)).addBlob(data) }),
    putFile: async ({ store, size, chunkHashes }) => (await writable(node, store)).addFile(size, chunkHashes),
    readFile: (request, { signal }) => readFile(node, request, signal),
    listFiles: (request) => listFiles(node, request),
    setFileFetching: async ({ store, fetch }) => {
      if (fetch !== "always" && fetch !== "on-demand")
        throw new LatticeError("invalid-argument", `cannot fetch files "${fetch}": use always or on-demand`);
      await (await filesOf(node, node.open(store))).setFetch(fetch);
      return {};
    },
    freeFiles: async ({ store }) => ({ size: BigInt(await (await filesOf(node, node.open(store))).free()) }),
  };
}

export async function filesOf({ files }: Node, store: Store): Promise<StoreFiles> {
  if (files === undefined)
    throw new LatticeError("unimplemented", "this node keeps no files: use another member");
  return await files.of(store);
}

export function checkedFile(file: FileRef | undefined): FileRef {
  if (file !== undefined && isFileRef(file)) return file;
  throw new LatticeError("invalid-argument", "a file needs a hash of 32 bytes and a size of at most 1 GiB");
}

/** Refuses an upload at once if the write that follows it would be refused. */
async function writable(node: Node, text: string): Promise<StoreFiles> {
  const store = node.open(text);
  const files = await filesOf(node, store);
  assertInUse(store);
  await store.rebuilt();
  if (ownRole(store.replica) === "reader")
    throw new LatticeError(
      "permission-denied",
      "this node may only read the store: ask an admin for the role writer",
    );
  assertMayUseSchema(store.replica, store.type.type, store.type.files?.schema ?? 1);
  return files;
}

function assertInUse({ replica: { whyArchived } }: Store): void {
  if (whyArchived !== "") throw new LatticeError("failed-precondition", whyArchived);
}

async function* readFile(
  node: Node,
  { store: text, file: given, offset, length }: daemon.ReadFileRequest,
  signal: AbortSignal,
): AsyncIterable<daemon.FilePart> {
  await node.whenSwitched(text);
  const [store, file] = [node.open(text), checkedFile(given)];
  assertInUse(store);
  if (offset > file.size)
    throw new LatticeError("invalid-argument", `the offset is beyond the file's ${file.size} bytes`);
  const end = length === 0n || offset + length > file.size ? file.size : offset + length;
  const { fetcher } = await filesOf(node, store);
  for await (const data of fetcher.read(file, { start: Number(offset), end: Number(end), signal }))
    yield { data };
}

async function listFiles(node: Node, request: daemon.ListFilesRequest): Promise<daemon.ListFilesReply> {
  const store = node.open(request.store);
  const files = await filesOf(node, store);
  await store.rebuilt();
  if (request.refresh) await files.copies.survey(files.referenced());
  const status = await files.status();
  const { items, next } = pageOf(status.files, ({ file }) => encodeFileRef(file), request);
  const members = node.membersOf(store);
  return {
    ...totalsOf(status),
    next,
    files: items.map(({ file, names, heldBytes, isHere, holders }) => ({
      file,
      names: names.slice(0, NAME_COUNT_MAX),
      heldSize: BigInt(heldBytes),
      here: isHere,
      holders: holders.map((key) => memberLabel({ key, name: members.memberName(key) })),
    })),
  };
}

function totalsOf(status: FilesStatus): Omit<daemon.ListFilesReply, "files" | "next"> {
  const here = status.files.filter(({ isHere }) => isHere);
  return {
    fetch: status.fetch,
    fileCount: status.files.length,
    hereCount: here.length,
    onlyHereCount: here.filter(({ holders }) => holders.length === 0).length,
    storedSize: BigInt(status.storedBytes),
    unusedSize: BigInt(status.unusedBytes),
    problem: status.problem,
  };
}
