/** Uploads and downloads the content of files through any client. Runs in browsers. */
import { checkOptions } from "@lattice/model/check-arguments";
import { LatticeError } from "@lattice/model/errors";
import { CHUNK_BYTES, FILE_BYTES_MAX, type FileRef } from "@lattice/model/file-ref";
import type { LatticeClient } from "./client.ts";

/** Chunks that are on their way to the node at once. */
const UPLOAD_WINDOW_COUNT = 4;

type Content = AsyncIterable<Uint8Array> | Iterable<Uint8Array>;

export interface UploadOptions {
  /** Name or id. */
  readonly store: string;
  /** Parts of any size, such as a stream of a file. They must not change after they are yielded. */
  readonly content: Content;
  readonly signal?: AbortSignal | undefined;
  /** Called with the number of bytes that the node has stored so far. */
  readonly onProgress?: (bytes: number) => void;
}

export interface DownloadOptions {
  readonly store: string;
  readonly file: FileRef;
  readonly signal?: AbortSignal | undefined;
}

/** Resolves when the content is on the node's disk. Write the result to the store, or the node frees the content later. */
export async function uploadFile(
  client: { readonly store: Pick<LatticeClient["store"], "putChunk" | "putFile"> },
  options: UploadOptions,
): Promise<FileRef> {
  checkOptions("uploadFile", options, {
    store: "string",
    content: "any?",
    signal: "signal?",
    onProgress: "function?",
  });
  const { store, content, signal, onProgress } = options;
  const call = signal === undefined ? {} : { signal };
  const window: Promise<{ hash: Uint8Array }>[] = [];
  const chunkHashes: Uint8Array[] = [];
  let size = 0;
  const settleFirst = async (): Promise<void> => {
    chunkHashes.push((await window.shift()!).hash);
    onProgress?.(Math.min(size, chunkHashes.length * CHUNK_BYTES));
  };
  for await (const data of chunksOf(content)) {
    size += data.length;
    // The node refuses this size below, and frees the chunks.
    if (size > FILE_BYTES_MAX) break;
    window.push(client.store.putChunk({ store, data }, call));
    // Only the first error is reported.
    window.at(-1)!.catch(() => undefined);
    if (window.length === UPLOAD_WINDOW_COUNT) await settleFirst();
  }
  while (window.length > 0) await settleFirst();
  return await client.store.putFile({ store, size: BigInt(size), chunkHashes }, call);
}

/** Yields the content in order. The node verifies it, and fetches from other members what it lacks. */
export async function* downloadFile(
  client: Pick<LatticeClient, "store">,
  options: DownloadOptions,
): AsyncGenerator<Uint8Array, void> {
  checkOptions("downloadFile", options, { store: "string", file: "object", signal: "signal?" });
  const { store, signal } = options;
  // The file of a row has further fields, which the request would refuse.
  const file = { size: options.file.size, hash: options.file.hash };
  let size = 0;
  for await (const { data } of client.store.readFile(
    { store, file },
    signal === undefined ? {} : { signal },
  )) {
    size += data.length;
    yield data;
  }
  // Some clients end a stream without an error when the signal aborts.
  if (size !== Number(file.size)) throw new LatticeError("cancelled", "the download ended early: try again");
}

export function fileTooLarge(): LatticeError {
  return new LatticeError("too-large", `a file has at most ${FILE_BYTES_MAX} bytes (1 GiB): split it`);
}

/**
 * Reads until the content ends or exceeds `bytesMax`. Returns all of it in one piece if it is that small, and otherwise
 * as a stream that begins with what was read.
 */
export async function smallOrStream(
  content: AsyncIterable<Uint8Array>,
  bytesMax: number,
): Promise<Uint8Array | AsyncIterable<Uint8Array>> {
  const parts = content[Symbol.asyncIterator]();
  const first: Uint8Array[] = [];
  for (let size = 0; size <= bytesMax;) {
    const next = await parts.next();
    if (next.done === true) return joined(first, size);
    first.push(next.value);
    size += next.value.length;
  }
  return (async function* all() {
    try {
      yield* first.splice(0);
      for (let next = await parts.next(); next.done !== true; next = await parts.next()) yield next.value;
    } finally {
      await parts.return?.();
    }
  })();
}

async function* chunksOf(content: Content): AsyncIterable<Uint8Array> {
  let parts: Uint8Array[] = [];
  let size = 0;
  for await (const part of content) {
    if (!(part instanceof Uint8Array))
      throw new LatticeError(
        "invalid-argument",
        "the content must consist of Uint8Arrays: pass a stream of bytes, or [bytes]",
      );
    for (let at = 0; at < part.length;) {
      const taken = part.subarray(at, at + CHUNK_BYTES - size);
      parts.push(taken);
      at += taken.length;
      size += taken.length;
      if (size < CHUNK_BYTES) continue;
      yield joined(parts, size);
      parts = [];
      size = 0;
    }
  }
  if (size > 0) yield joined(parts, size);
}

function joined(parts: readonly Uint8Array[], size: number): Uint8Array {
  if (parts.length === 1) return parts[0]!;
  const all = new Uint8Array(size);
  let at = 0;
  for (const part of parts) {
    all.set(part, at);
    at += part.length;
  }
  return all;
}
