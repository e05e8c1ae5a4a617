/**
 * Splits a line into words like a POSIX shell. Single quotes keep everything literally. A backslash escapes
 * any character; in double quotes, only " and itself. There are no variables and no globs. Where paths have
 * backslashes, one escapes only a quote or a blank.
 */
import { sep } from "node:path";
import { UsageError } from "../errors.ts";

export interface Split {
  readonly words: readonly string[];
  /** Position of the last word in the line; the line's length if the line ends with a space. */
  readonly lastStart: number;
  /** The quote or backslash that is still open at the end. */
  readonly open?: "'" | '"' | "\\";
}

const BLANK = /\s/;
const ESCAPED_BESIDE_PATHS = /['"\s]/;
/** Lines without these characters need no scan, which matters in long scripts. */
const QUOTING = /['"\\]/;

/** Never throws, so it also works while a line is being typed. */
export function splitWords(line: string, pathSeparator: string = sep): Split {
  const words: string[] = [];
  let word: string | undefined;
  let start = line.length;
  let quote: "'" | '"' | undefined;
  for (let at = 0; at < line.length; at++) {
    const character = line[at]!;
    if (quote === undefined && BLANK.test(character)) {
      if (word !== undefined) words.push(word);
      word = undefined;
      continue;
    }
    if (word === undefined) {
      word = "";
      start = at;
    }
    if (quote === undefined && (character === "'" || character === '"')) {
      quote = character;
    } else if (character === quote) {
      quote = undefined;
    } else if (character === "\\" && quote !== "'") {
      const next = line[at + 1];
      if (next === undefined) return { words: [...words, word], lastStart: start, open: "\\" };
      const isInPath = pathSeparator === character && !ESCAPED_BESIDE_PATHS.test(next);
      if (isInPath || (quote === '"' && next !== '"' && next !== "\\")) word += character;
      word += next;
      at++;
    } else {
      word += character;
    }
  }
  const lastStart = word === undefined ? line.length : start;
  if (word !== undefined) words.push(word);
  return quote === undefined ? { words, lastStart } : { words, lastStart, open: quote };
}

/** Whether the next line belongs to this one, because a quote is open or a backslash is at the end. */
export function isUnfinished(text: string): boolean {
  return QUOTING.test(text) && !isComment(text) && splitWords(text).open !== undefined;
}

/** Appends a line to an unfinished one. A backslash at the end removes itself and the line break. */
export function joinLines(begun: string | undefined, line: string): string {
  if (begun === undefined) return line;
  return splitWords(begun).open === "\\" ? begun.slice(0, -1) + line : `${begun}\n${line}`;
}

export function isComment(text: string): boolean {
  return text.trimStart().startsWith("#");
}

/** Returns the words of a complete line; none for a comment. */
export function tokenize(line: string): readonly string[] {
  if (isComment(line)) return [];
  if (!QUOTING.test(line)) return line.match(/\S+/g) ?? [];
  const { words, open } = splitWords(line);
  if (open === "\\") throw new UsageError("the line ends in a backslash");
  if (open !== undefined) throw new UsageError(`a quote (${open}) is not closed`);
  return words;
}
