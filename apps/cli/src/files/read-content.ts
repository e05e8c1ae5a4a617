/** Reads `@FILE` or standard input for a write: small content becomes the value, and large content is uploaded. */
import { fstatSync } from "node:fs";
import { open, type FileHandle } from "node:fs/promises";
import { basename, extname } from "node:path";
import { fileTooLarge, smallOrStream, uploadFile, type UploadOptions } from "@lattice/rpc/files";
import {
  CHUNK_BYTES,
  FILE_BYTES_MAX,
  INLINE_BYTES_MAX,
  LatticeError,
  sizeText,
  systemErrorName,
  type FileRef,
} from "@lattice/model";
import type { Context } from "../line/context.ts";
import { UsageError } from "../errors.ts";
import { bytesOfWord, emptyInput, rejectEmptyPipe, unreadableFile } from "../fields/bytes.ts";
import { storeKey } from "../session/store-key.ts";
import type { World } from "../world.ts";

/** The types that pages commonly show. A browser also leaves the type empty if it does not know the extension. */
const MEDIA_TYPES: ReadonlyMap<string, string> = new Map([
  ...["png", "jpeg", "gif", "webp", "avif"].map((name) => [`.${name}`, `image/${name}`] as const),
  ...["pdf", "json", "zip"].map((name) => [`.${name}`, `application/${name}`] as const),
  [".jpg", "image/jpeg"],
  [".svg", "image/svg+xml"],
  [".mp3", "audio/mpeg"],
  [".mp4", "video/mp4"],
  [".txt", "text/plain"],
  [".csv", "text/csv"],
]);

export type Content = { readonly value: Uint8Array } | { readonly file: FileRef };

/** Uploads content of any size. The name and the media type are for messages that have such fields. */
export async function readFile(
  context: Context,
  word: string,
): Promise<FileRef & { name: string; type: string }> {
  const content = await readContent(context, word, "file");
  const file = "file" in content ? content.file : await upload(context, [content.value]);
  const name = word === "-" ? "" : basename(word.slice(1));
  return { ...file, name, type: MEDIA_TYPES.get(extname(name).toLowerCase()) ?? "" };
}

/** `word` is `@FILE` or `-`. */
export async function readContent(context: Context, word: string, name = "value"): Promise<Content> {
  if (word === "-") return await takeInput(context, name);
  const path = word.slice(1);
  await using handle = await open(path).catch((error: unknown) => {
    throw unreadableFile(path, { name: "value", error });
  });
  const before = await handle.stat({ bigint: true });
  if (before.isDirectory())
    throw new UsageError(`value: "${path}" is a directory; name a file, for example an archive of it`);
  const content = await take(context, partsOf(handle, path), before.isFile() ? before.size : undefined);
  if (isEmpty(content)) rejectEmptyPipe(path, name);
  const after = await handle.stat({ bigint: true });
  if (!before.isFile() || (after.size === before.size && after.mtimeNs === before.mtimeNs)) return content;
  throw new LatticeError(
    "failed-precondition",
    `nothing written: "${path}" changed while it was read; try again`,
  );
}

async function takeInput(context: Context, name: string): Promise<Content> {
  const { streams } = context.session.options;
  const content =
    streams === undefined
      ? { value: bytesOfWord("-", name) }
      : await take(context, streams.input, sizeOf(streams.input));
  if (isEmpty(content)) throw emptyInput("standard input", name);
  return content;
}

/** Undefined unless the input is a regular file. */
function sizeOf({ fd }: World["input"]): bigint | undefined {
  const stats = fd === undefined ? undefined : fstatSync(fd, { bigint: true });
  return stats?.isFile() === true ? stats.size : undefined;
}

function isEmpty(content: Content): boolean {
  return "value" in content && content.value.length === 0;
}

async function take(context: Context, parts: AsyncIterable<unknown>, size?: bigint): Promise<Content> {
  if (size !== undefined && size > FILE_BYTES_MAX) throw fileTooLarge();
  const content = await smallOrStream(parts as AsyncIterable<Uint8Array>, INLINE_BYTES_MAX);
  return content instanceof Uint8Array ? { value: content } : { file: await upload(context, content, size) };
}

async function upload(context: Context, content: UploadOptions["content"], size?: bigint): Promise<FileRef> {
  const total = size === undefined ? "" : ` of ${sizeText(size)}`;
  return await uploadFile(await context.client(), {
    store: storeKey(await context.store()),
    content,
    signal: context.signal,
    onProgress: (bytes) => context.progress(`storing the file: ${sizeText(bytes)}${total}`),
  });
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
