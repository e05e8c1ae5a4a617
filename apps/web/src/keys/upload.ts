/** Stores a file of this device under a key. The file is read in chunks, so its size does not matter for memory. */
import { fileTooLarge, uploadFile } from "@lattice/rpc/files";
import { CHUNK_BYTES, FILE_BYTES_MAX, INLINE_BYTES_MAX } from "@lattice/model/file-ref";
import { lattice } from "../connection/lattice.ts";
import type { StoreMethods } from "../data/store-methods.ts";

interface UploadOptions {
  /** The id of the store. */
  readonly id: string;
  readonly methods: StoreMethods;
  readonly key: Uint8Array;
  readonly blob: Blob;
  /** The `if` of the write: the versions that the user has agreed to replace. */
  readonly over: readonly string[];
  readonly signal: AbortSignal;
  /** Called with the number of bytes that the node has stored so far. */
  readonly onProgress: (bytes: number) => void;
}

/** Returns the hash of the write. If it rejects because the signal has aborted, the key is unchanged. */
export async function upload(options: UploadOptions): Promise<Uint8Array> {
  const { id, methods, key, blob, over, signal, onProgress } = options;
  const content =
    blob.size <= INLINE_BYTES_MAX
      ? { value: new Uint8Array(await blob.arrayBuffer()) }
      : { file: await uploadFile(lattice, { store: id, content: chunksOf(blob), signal, onProgress }) };
  signal.throwIfAborted();
  // The write gets no signal, because nobody would know whether a cancelled write has happened.
  const { hash } = await methods.call<{ hash: Uint8Array }>("Put", { key, ...content, if: over });
  return hash;
}

async function* chunksOf(blob: Blob): AsyncIterable<Uint8Array> {
  if (blob.size > FILE_BYTES_MAX) throw fileTooLarge();
  for (let at = 0; at < blob.size; at += CHUNK_BYTES)
    yield new Uint8Array(await blob.slice(at, at + CHUNK_BYTES).arrayBuffer());
}
