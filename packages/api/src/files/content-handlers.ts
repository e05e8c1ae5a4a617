/**
 * Moves the content of files in and out, one chunk at a time: the node never opens a client's file itself. Pages serve
 * these handlers too; see `internal.ts`.
 */
import type { StoreFiles } from "@lattice/files";
import type { Store } from "@lattice/kernel";
import { isFileRef, LatticeError, type FileRef } from "@lattice/model";
import type { NodeCore } from "@lattice/node";
import type { daemon } from "@lattice/proto";
import { openBoth, openData, untilData } from "../teams/resolve-team.ts";

export async function putChunk(
  node: NodeCore,
  { store, data }: daemon.PutChunkRequest,
): Promise<daemon.PutChunkReply> {
  return await node.acrossSwitches(openData(node, store), async (opened) => ({
    hash: await (await node.filesToWrite(opened)).addChunk(data),
  }));
}

export async function putFile(
  node: NodeCore,
  { store, size, chunkHashes }: daemon.PutFileRequest,
): Promise<FileRef> {
  return await node.acrossSwitches(openData(node, store), async (opened) =>
    (await node.filesToWrite(opened)).addFile(size, chunkHashes),
  );
}

export async function* readFile(
  node: NodeCore,
  { store: text, file: given, offset, length }: daemon.ReadFileRequest,
  signal: AbortSignal,
): AsyncIterable<daemon.FilePart> {
  await untilData(node, text);
  const store = openData(node, text);
  const file = checkedFile(given);
  store.gate.assert("use");
  if (offset > file.size)
    throw new LatticeError("invalid-argument", `the offset is beyond the file's ${file.size} bytes`);
  const end = length === 0n || offset + length > file.size ? file.size : offset + length;
  for (let opened = store, start = Number(offset); ;) {
    try {
      const { fetcher } = await filesOf(node, opened);
      for await (const data of fetcher.read(file, { start, end: Number(end), signal })) {
        start += data.length;
        yield { data };
      }
      return;
    } catch (error) {
      // After a switch, the download goes on where it was.
      const next = await node.reopened(opened);
      if (next === undefined) throw error;
      opened = next;
    }
  }
}

export async function freeFiles(
  node: NodeCore,
  { store }: daemon.StoreRequest,
): Promise<daemon.FreeFilesReply> {
  let size = 0;
  for (const each of openBoth(node, store)) size += await (await filesOf(node, each)).free();
  return { size: BigInt(size) };
}

export async function filesOf({ files }: NodeCore, store: Store): Promise<StoreFiles> {
  if (files === undefined)
    throw new LatticeError("unimplemented", "this node keeps no files: use another member");
  return await files.of(store);
}

export function checkedFile(file: FileRef | undefined): FileRef {
  if (file !== undefined && isFileRef(file)) return file;
  throw new LatticeError("invalid-argument", "a file needs a hash of 32 bytes and a size of at most 1 GiB");
}
