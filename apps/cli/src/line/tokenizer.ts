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

const RECENT_COUNT_MAX = 1_024;
/** Other spaces, such as a no-break space, are a part of the text. */
const BLANK = /[ \t\r\n]/;
const UNQUOTED_WORD = /[^ \t\r\n]+/g;
const PLAIN_RUN = /[^ \t\r\n'"\\]*/y;
const QUOTED_RUN = /[^'"\\]*/y;
const ESCAPED_BESIDE_PATHS = /['" \t\r\n]/;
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
      // Adding one character at a time would take many times the memory of a long value.
      const run = quote === undefined ? PLAIN_RUN : QUOTED_RUN;
      run.lastIndex = at + 1;
      const length = 1 + run.exec(line)![0].length;
      word += line.slice(at, at + length);
      at += length - 1;
    }
  }
  const lastStart = word === undefined ? line.length : start;
  if (word !== undefined) words.push(word);
  return quote === undefined ? { words, lastStart } : { words, lastStart, open: quote };
}

/** Collects the lines of one command. It scans only the new line, so a long quoted value takes linear time. */
export class CommandLines {
  #joined = "";
  /** Millions of short lines would take far more memory than their text, so they are joined in groups. */
  readonly #recent: string[] = [];
  #length = 0;
  /** The quote that is open after the lines so far. */
  #quote = "";
  /** What the end of the last line stands for if the command ends there, and if it goes on. */
  #end = { last: "", joint: "" };

  get text(): string {
    return this.#joined + this.#recent.join("") + this.#end.last;
  }

  get length(): number {
    return this.#length + this.#end.last.length;
  }

  /** Returns whether the next line belongs to the command too, because a quote is open or a backslash is at the end. */
  add(line: string, ending = "\n"): boolean {
    const isPlain = this.#quote === "" && (!QUOTING.test(line) || (this.#length === 0 && isComment(line)));
    const open = isPlain ? undefined : splitWords(this.#quote + line).open;
    // A backslash at the end removes itself and the line break.
    const kept = open === "\\" ? line.slice(0, -1) : line;
    this.#quote = (open === "\\" ? splitWords(this.#quote + kept).open : open) ?? "";
    this.#length += this.#end.joint.length + kept.length;
    if (this.#recent.push(this.#end.joint, kept) > RECENT_COUNT_MAX)
      this.#joined += this.#recent.splice(0).join("");
    this.#end = open === "\\" ? { last: "\\", joint: "" } : { last: "", joint: ending };
    return open !== undefined;
  }
}

export function isComment(text: string): boolean {
  return text.trimStart().startsWith("#");
}

/** Returns the words of a complete line; none for a comment. */
export function tokenize(line: string): readonly string[] {
  if (isComment(line)) return [];
  if (!QUOTING.test(line)) return line.match(UNQUOTED_WORD) ?? [];
  const { words, open } = splitWords(line);
  if (open === "\\") throw new UsageError("the line ends in a backslash");
  if (open !== undefined) throw new UsageError(`a quote (${open}) is not closed`);
  return words;
}
