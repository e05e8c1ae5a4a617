/** Splits a script into commands, with any kind of line ending. */
import { decodeTextParts } from "@lattice/model";
import { itemsUntilAborted } from "../session/subscriptions.ts";
import { INPUT_BYTES_MAX } from "../files/read-bounded.ts";
import { CommandLines } from "../line/tokenizer.ts";

export interface ScriptLine {
  readonly text: string;
  /** Number of the command's first line. */
  readonly number: number;
}

interface Line {
  readonly line: string;
  /** Empty at the end of the script. */
  readonly ending: string;
}

/** See `MarkingDecoder`. */
export function hasInvalidBytes(text: string): boolean {
  return text.includes("\0");
}

/** Whether this is only the start of a command that is longer than any request. The script must end there. */
export function isTooLong(text: { readonly length: number }): boolean {
  return text.length > INPUT_BYTES_MAX;
}

/**
 * Yields the commands that have arrived together. Joins lines that end within a quote or with a backslash. Within quotes,
 * the line ending that also ends the command is a line feed, and any other carriage return stays as it is.
 */
export async function* scriptLines(
  input: AsyncIterable<Uint8Array>,
  signal: AbortSignal,
): AsyncGenerator<readonly ScriptLine[]> {
  let count = 0;
  let commandEnding = "\n";
  let begun: { readonly lines: CommandLines; readonly number: number } | undefined;
  for await (const lines of itemsUntilAborted(linesOf(decodeTextParts(input)), signal)) {
    const complete: ScriptLine[] = [];
    for (const { line, ending } of lines) {
      count++;
      begun ??= { lines: new CommandLines(), number: count };
      if (isTooLong(line)) return yield [...complete, { text: line, number: begun.number }];
      // Quotes in invalid text have no meaning.
      if (begun.lines.add(line, ending) && !hasInvalidBytes(line) && !isTooLong(begun.lines)) continue;
      commandEnding = ending || commandEnding;
      complete.push({ text: withLineFeeds(begun.lines.text, commandEnding), number: begun.number });
      begun = undefined;
    }
    yield complete;
    if (signal.aborted) return;
  }
  if (begun !== undefined) yield [{ text: begun.lines.text, number: begun.number }];
}

function withLineFeeds(text: string, ending: string): string {
  return ending === "\n" || isTooLong(text) ? text : text.replaceAll(ending, "\n");
}

/** Yields the complete lines of each part. Lines end with a line feed, a carriage return or both. */
async function* linesOf(parts: AsyncIterable<string>): AsyncGenerator<readonly Line[]> {
  let rest = "";
  let held = "";
  for await (const part of parts) {
    // A carriage return at the end of a part may be followed by a line feed in the next one.
    const text = held + part;
    held = text.endsWith("\r") ? "\r" : "";
    const pieces = text.slice(0, text.length - held.length).split(/(\r\n|\n|\r)/);
    pieces[0] = rest + pieces[0]!;
    rest = pieces.pop()!;
    yield Array.from({ length: pieces.length / 2 }, (_, at) => ({
      line: pieces[2 * at]!,
      ending: pieces[2 * at + 1]!,
    }));
    if (isTooLong(rest)) break;
  }
  if (rest + held !== "") yield [{ line: rest, ending: held }];
}
