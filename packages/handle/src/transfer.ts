/** Moves content between a handle and its node. Each chunk is a call that may run twice, so a new leading tab continues. */
import { fileTooLarge, uploadFile } from "@lattice/rpc/files";
import { LatticeError } from "@lattice/model/errors";
import { CHUNK_BYTES, FILE_BYTES_MAX, isFileRef, type FileRef } from "@lattice/model/file-ref";
import { bytesOf } from "./blob-bytes.ts";
import type { Calls } from "./calls.ts";
import { DOWNLOAD_WINDOW_COUNT } from "./limits.ts";

export interface TransferOptions {
  readonly signal?: AbortSignal | undefined;
  /** Called after each chunk of 1 MiB, with the part that is done, up to 1. */
  readonly onProgress?: ((fraction: number) => void) | undefined;
}

interface Route extends TransferOptions {
  readonly calls: Calls;
  readonly store: string;
  readonly signal: AbortSignal;
}

export async function upload(blob: Blob, { calls, store, signal, onProgress }: Route): Promise<FileRef> {
  if (blob.size > FILE_BYTES_MAX) throw fileTooLarge();
  let doneBytes = 0;
  const client: Parameters<typeof uploadFile>[0]["store"] = {
    async putChunk({ data }) {
      const { length } = data!;
      const hash = await calls.request("putChunk", { store, data: data! }, { signal });
      onProgress?.((doneBytes += length) / blob.size);
      return { hash };
    },
    putFile: ({ size, chunkHashes }) =>
      calls.request("putFile", { store, size: size!, hashes: chunkHashes as Uint8Array[] }, { signal }),
  };
  return await uploadFile({ store: client }, { store, content: chunksOf(blob) });
}

export async function download(given: FileRef, { calls, store, signal, onProgress }: Route): Promise<Blob> {
  const file = checkedFile(given);
  // Each chunk becomes a blob at once, which the browser may move to its disk.
  const parts: Blob[] = [];
  const count = Math.ceil(Number(file.size) / CHUNK_BYTES);
  const failed = new AbortController();
  const options = { signal: AbortSignal.any([signal, failed.signal]) };
  let next = 0;
  let doneCount = 0;
  const readOn = async (): Promise<void> => {
    for (let index = next++; index < count; index = next++) {
      const bytes = await calls.request("readChunk", { store, file, start: index * CHUNK_BYTES }, options);
      parts[index] = new Blob([bytes as Uint8Array<ArrayBuffer>]);
      onProgress?.(++doneCount / count);
    }
  };
  await Promise.all(Array.from({ length: DOWNLOAD_WINDOW_COUNT }, readOn)).finally(() => failed.abort());
  return new Blob(parts);
}

async function* chunksOf(blob: Blob): AsyncIterable<Uint8Array> {
  for (let at = 0; at < blob.size; at += CHUNK_BYTES) yield await bytesOf(blob.slice(at, at + CHUNK_BYTES));
}

export function checkedFile(file: Partial<FileRef> | undefined): FileRef {
  const { size, hash } = file ?? {};
  if (typeof size === "bigint" && hash instanceof Uint8Array && isFileRef({ size, hash }))
    return { size, hash: new Uint8Array(hash) };
  throw new LatticeError(
    "invalid-argument",
    "the file must be a reference with a size and a hash, such as the result of uploadFile",
  );
}
