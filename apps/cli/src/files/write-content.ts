/** Writes the value or the file of an answer to a file or to standard output. */
import { downloadFile } from "@lattice/rpc/files";
import { sizeText, type FileRef } from "@lattice/model";
import type { Context } from "../line/context.ts";
import { storeKey } from "../session/store-key.ts";
import { writeOutput } from "../transfer/write-output.ts";

/** `path` is `-` for standard output. */
export async function writeContent(
  context: Context,
  content: FileRef | Uint8Array,
  target: { path: string; mayReplace: boolean },
): Promise<void> {
  await writeOutput(context, target, partsOf(context, content));
}

async function* partsOf(context: Context, content: FileRef | Uint8Array): AsyncIterable<Uint8Array> {
  if (content instanceof Uint8Array) return yield content;
  const download = { store: storeKey(await context.store()), file: content, signal: context.signal };
  let bytes = 0;
  for await (const part of downloadFile(await context.client(), download)) {
    bytes += part.length;
    context.progress(`reading the file: ${sizeText(bytes)} of ${sizeText(content.size)}`);
    yield part;
  }
}
