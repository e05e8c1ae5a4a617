/** Reads standard input for the word "-". */
import { bytesOfWord, type ByteSources } from "../fields/bytes.ts";
import type { Context } from "../line/context.ts";
import { INPUT_BYTES_MAX, readStream } from "./read-bounded.ts";

/** Like `bytesOfWord`, for a word that may be "-". */
export async function readBytes(
  context: Context,
  word: string,
  { name, ...options }: Omit<ByteSources, "input"> & { name: string },
): Promise<Uint8Array> {
  const input = word === "-" ? await readInput(context, options.bytesMax) : undefined;
  return bytesOfWord(word, name, { ...options, input });
}

/** Returns undefined at the prompt and in a script, where standard input has the commands. */
export async function readInput(
  { session }: Context,
  bytesMax = INPUT_BYTES_MAX,
): Promise<Uint8Array | undefined> {
  const { streams } = session.options;
  return streams && (await readStream(streams.input, { name: "standard input", bytesMax }));
}
