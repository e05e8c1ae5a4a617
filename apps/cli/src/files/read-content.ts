/** Reads `@FILE` or standard input for a write: small content becomes the value, and large content is uploaded. */
import { open, type FileHandle } from "node:fs/promises";
import { fileTooLarge, smallOrStream, uploadFile } from "@lattice/api/files";
import {
  CHUNK_BYTES,
  FILE_BYTES_MAX,
  INLINE_BYTES_MAX,
  LatticeError,
  sizeText,
  systemErrorName,
  type FileRef,
} from "@lattice/model";
import type { Context } from "../context.ts";
import { UsageError } from "../errors.ts";
import { bytesOfWord, unreadableFile } from "../fields/value.ts";
import { storeKey } from "../store-key.ts";

export type Content = { readonly value: Uint8Array } | { readonly file: FileRef };

/** `word` is `@FILE` or `-`. */
export async function readContent(context: Context, word: string): Promise<Content> {
  const { streams } = context.session.options;
  if (word === "-")
    return streams === undefined ? { value: bytesOfWord(word, "value") } : await take(context, streams.input);
  const path = word.slice(1);
  await using handle = await open(path).catch((error: unknown) => {
    throw unreadableFile(path, { name: "value", error });
  });
  const before = await handle.stat({ bigint: true });
  if (before.isDirectory())
    throw new UsageError(`value: "${path}" is a directory; name a file, for example an archive of it`);
  if (before.size > FILE_BYTES_MAX) throw fileTooLarge();
  const content = await take(context, partsOf(handle, path), before.isFile() ? before.size : undefined);
  const after = await handle.stat({ bigint: true });
  if (!before.isFile() || (after.size === before.size && after.mtimeNs === before.mtimeNs)) return content;
  throw new LatticeError(
    "failed-precondition",
    `nothing written: "${path}" changed while it was read; try again`,
  );
}

async function take(context: Context, parts: AsyncIterable<unknown>, size?: bigint): Promise<Content> {
  const content = await smallOrStream(parts as AsyncIterable<Uint8Array>, INLINE_BYTES_MAX);
  if (content instanceof Uint8Array) return { value: content };
  const total = size === undefined ? "" : ` of ${sizeText(size)}`;
  const file = await uploadFile(await context.client(), {
    store: storeKey(await context.store()),
    content,
    signal: context.signal,
    onProgress: (bytes) => context.progress(`storing the file: ${sizeText(bytes)}${total}`),
  });
  return { file };
}

async function* partsOf(handle: FileHandle, path: string): AsyncIterable<Uint8Array> {
  let buffer = Buffer.allocUnsafeSlow(CHUNK_BYTES);
  for (;;) {
    // A pipe gives only a little at a time.
    if (buffer.length === 0) buffer = Buffer.allocUnsafeSlow(CHUNK_BYTES);
    const { bytesRead } = await handle.read(buffer, 0, buffer.length, null).catch((error: unknown) => {
      throw systemErrorName(error) === undefined ? error : unreadableFile(path, { name: "value", error });
    });
    if (bytesRead === 0) return;
    yield new Uint8Array(buffer.buffer, buffer.byteOffset, bytesRead);
    buffer = buffer.subarray(bytesRead);
  }
}
