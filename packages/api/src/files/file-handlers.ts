/** Implements the methods of `StoreService` for files. */
import type { FilesStatus } from "@lattice/files";
import type { Store } from "@lattice/kernel";
import { encodeFileRef, equalBytes, LatticeError } from "@lattice/model";
import { checkFiles, type Node } from "@lattice/node";
import { daemon, type StoreServiceClient } from "@lattice/proto";
import type { Handlers, WithReasons } from "@lattice/rpc";
import { filesOf, freeFiles, putChunk, putFile, readFile } from "./content-handlers.ts";
import { pageOf } from "../list-page.ts";
import { openBoth, openData } from "../teams/resolve-team.ts";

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
    putChunk: (request) => putChunk(node, request),
    putFile: (request) => putFile(node, request),
    readFile: (request, { signal }) => readFile(node, request, signal),
    listFiles: (request) => listFiles(node, request),
    setFileFetching: async ({ store, fetch }) => {
      if (fetch !== "always" && fetch !== "on-demand")
        throw new LatticeError("invalid-argument", `cannot fetch files "${fetch}": use always or on-demand`);
      await node.fetchModes.set(node.open(store), fetch);
      return {};
    },
    freeFiles: (request) => freeFiles(node, request),
    dropFiles: (request, { signal }) => dropFiles(node, request, signal),
    checkFiles: async ({ store }, { signal }) => {
      const stores: Store[] = openBoth(node, store);
      const parts = node.familyOf(stores[0]!).open.filter((part) => stores.includes(part.store));
      const verdicts = await Promise.all(parts.map((part) => checkFiles(node.files, part, signal)));
      return {
        fileCount: verdicts.reduce((sum, { fileCount }) => sum + fileCount, 0),
        problems: verdicts.flatMap(({ problems }) => problems),
        warnings: verdicts.flatMap(({ warnings }) => warnings),
      };
    },
  };
}

async function dropFiles(
  node: Node,
  { store: text, prefix }: daemon.DropFilesRequest,
  signal: AbortSignal,
): Promise<daemon.DropFilesReply> {
  const store = node.open(text);
  const files = await filesOf(node, store);
  await store.state?.rebuilt();
  const hasPrefix = (name: Uint8Array): boolean => equalBytes(name.subarray(0, prefix.length), prefix);
  const dropped = await files.drop(({ names }) => prefix.length === 0 || names.some(hasPrefix), signal);
  return { fileCount: dropped.count, size: BigInt(dropped.freedBytes), keptCount: dropped.kept.length };
}

async function listFiles(
  node: Node,
  request: daemon.ListFilesRequest,
): Promise<WithReasons<daemon.ListFilesReply>> {
  const store = openData(node, request.store);
  // Its children may have files, and follow its mode.
  if (store.type.files === undefined)
    return daemon.ListFilesReply.create({ fetch: node.fetchModes.of(store) });
  const files = await filesOf(node, store);
  await store.state?.rebuilt();
  if (request.refresh) await files.copies.surveyAll();
  const status = await files.status();
  const { items, next } = pageOf(status.files, ({ file }) => encodeFileRef(file), request);
  return {
    ...totalsOf(status),
    next,
    files: items.map(({ file, names, heldBytes, isHere, holders }) => ({
      file,
      names: names.slice(0, NAME_COUNT_MAX),
      heldSize: BigInt(heldBytes),
      here: isHere,
      holders: holders.map((key) => node.labelOf(store, key)),
    })),
  };
}

function totalsOf(status: FilesStatus): Omit<WithReasons<daemon.ListFilesReply>, "files" | "next"> {
  const here = status.files.filter(({ isHere }) => isHere);
  return {
    fetch: status.fetch,
    fileCount: status.files.length,
    hereCount: here.length,
    onlyHereCount: here.filter(({ holders }) => holders.length === 0).length,
    storedSize: BigInt(status.storedBytes),
    unusedSize: BigInt(status.unusedBytes),
    problem: status.problem ?? "",
  };
}
