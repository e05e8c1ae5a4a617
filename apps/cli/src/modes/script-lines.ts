/** Splits a script into commands, with any kind of line ending. */
import { decodeTextParts, isText } from "@lattice/model";
import { itemsUntilAborted } from "../session/subscriptions.ts";
import { isUnfinished, joinLines } from "../line/tokenizer.ts";

export interface ScriptLine {
  readonly text: string;
  /** Number of the command's first line. */
  readonly number: number;
}

/** Yields the commands that have arrived together. Joins lines that end within a quote or with a backslash. */
export async function* scriptLines(
  input: AsyncIterable<Uint8Array>,
  signal: AbortSignal,
): AsyncGenerator<readonly ScriptLine[]> {
  let count = 0;
  let begun: ScriptLine | undefined;
  for await (const lines of itemsUntilAborted(linesOf(decodeTextParts(input)), signal)) {
    const complete: ScriptLine[] = [];
    for (const line of lines) {
      count++;
      begun = { text: joinLines(begun?.text, line), number: begun?.number ?? count };
      // Quotes in invalid text have no meaning.
      if (isText(begun.text) && isUnfinished(begun.text)) continue;
      complete.push(begun);
      begun = undefined;
    }
    yield complete;
    if (signal.aborted) return;
  }
  if (begun !== undefined) yield [begun];
}

/** Yields the complete lines of each part. Lines end with a line feed, a carriage return or both. */
async function* linesOf(parts: AsyncIterable<string>): AsyncGenerator<readonly string[]> {
  let rest = "";
  for await (const part of parts) {
    // A carriage return at the end of a part may be followed by a line feed in the next one.
    const lines = (rest + part).split(/\r\n|\n|\r(?!$)/);
    rest = lines.pop()!;
    yield lines;
  }
  if (rest !== "") yield [rest.replace(/\r$/, "")];
}
