/** Implements the methods of `StoreService` for the content of files. The node never opens a client's file itself. */
import type { FilesStatus, StoreFiles } from "@lattice/files";
import type { Store } from "@lattice/kernel";
import { encodeFileRef, equalBytes, isFileRef, LatticeError, type FileRef } from "@lattice/model";
import { checkFiles, type Node } from "@lattice/node";
import { daemon, type StoreServiceClient } from "@lattice/proto";
import type { Handlers } from "../handlers.ts";
import { pageOf } from "./list-page.ts";
import { memberLabel } from "./receipts-reply.ts";

const NAME_COUNT_MAX = 4;

type FileHandlers = Pick<
  Handlers<StoreServiceClient>,
  | "putChunk"
  | "putFile"
  | "readFile"
  | "listFiles"
  | "setFileFetching"
  | "freeFiles"
  | "dropFiles"
  | "checkFiles"
>;

export function fileHandlers(node: Node): FileHandlers {
  return {
    putChunk: async ({ store, data }) => ({
      hash: await (await node.filesToWrite(node.open(store))).addBlob(data),
    }),
    putFile: async ({ store, size, chunkHashes }) =>
      (await node.filesToWrite(node.open(store))).addFile(size, chunkHashes),
    readFile: (request, { signal }) => readFile(node, request, signal),
    listFiles: (request) => listFiles(node, request),
    setFileFetching: async ({ store, fetch }) => {
      if (fetch !== "always" && fetch !== "on-demand")
        throw new LatticeError("invalid-argument", `cannot fetch files "${fetch}": use always or on-demand`);
      await node.fetchModes.set(node.open(store), fetch);
      return {};
    },
    freeFiles: async ({ store }) => ({ size: BigInt(await (await filesOf(node, node.open(store))).free()) }),
    dropFiles: (request, { signal }) => dropFiles(node, request, signal),
    checkFiles: ({ store }, { signal }) =>
      checkFiles(node.files, node.familyOf(node.open(store)).open[0]!, signal),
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

async function dropFiles(
  node: Node,
  { store: text, prefix }: daemon.DropFilesRequest,
  signal: AbortSignal,
): Promise<daemon.DropFilesReply> {
  const store = node.open(text);
  const files = await filesOf(node, store);
  await store.rebuilt();
  const hasPrefix = (name: Uint8Array): boolean => equalBytes(name.subarray(0, prefix.length), prefix);
  const dropped = await files.drop(({ names }) => prefix.length === 0 || names.some(hasPrefix), signal);
  return { fileCount: dropped.count, size: BigInt(dropped.freedBytes), keptCount: dropped.kept.length };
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
  // Its children may have files, and follow its mode.
  if (store.type.files === undefined)
    return daemon.ListFilesReply.create({ fetch: node.fetchModes.of(store) });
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
