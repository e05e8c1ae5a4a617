/** Reads an unfinished line as bash does, and writes words into it. bash inserts a completion without any quoting. */
import type { TypedWords } from "./candidate.ts";

type Quote = "'" | '"' | "";

/** An escape, a quoted text, or one other character. A quoted text may be open. */
const PIECE = /\\[^]?|'([^']*)('?)|"((?:\\[^]?|[^"\\])*)("?)|[^]/g;
/** Outside of quotes, bash gives no meaning to the other characters. */
const SPECIAL = /[^\w@%+:,./=\u0080-\uffff-]/g;

interface Scan extends TypedWords {
  readonly open: Quote;
  /** Whether bash will expand a part of the last word, which also changes the rules for its quotes. */
  readonly isExpanded: boolean;
}

export function scanBashLine(line: string): Scan {
  const before: string[] = [];
  let last: string | undefined;
  let open: Quote = "";
  let isExpanded = false;
  for (const [piece, single, singleEnd, double, doubleEnd] of line.matchAll(PIECE)) {
    if (/^[ \t\n]$/.test(piece)) {
      if (last !== undefined) before.push(last);
      last = undefined;
      isExpanded = false;
      continue;
    }
    last = (last ?? "") + (single ?? double?.replace(/\\([$`"\\]|$)/g, "$1") ?? piece.replace(/^\\/, ""));
    open = singleEnd === "" ? "'" : doubleEnd === "" ? '"' : "";
    isExpanded ||= single === undefined && /[$`]/.test(piece.replace(/\\[^]/g, ""));
  }
  return { before, last: last ?? "", open, isExpanded };
}

/**
 * Returns the text that turns the last word of the line into `word`, or undefined if there is none. bash replaces only
 * the end of the line: the text after an open quote, or after a character such as "=" or ":".
 */
export function bashReplacement(
  word: string,
  { line, replaced = replacedEnd(line) }: { line: string; replaced?: string | undefined },
): string | undefined {
  const { last: kept, open, isExpanded } = scanBashLine(line.slice(0, line.length - replaced.length));
  if (isExpanded || !line.endsWith(replaced) || !word.startsWith(kept)) return undefined;
  const rest = word.slice(kept.length);
  if (open === "") return rest.replace(SPECIAL, "\\$&");
  // In double quotes, no escape keeps bash from reading "!" as a part of its history.
  const text =
    open === "'" ? rest.replaceAll("'", "'\\''") : rest.replace(/[$`"\\]/g, "\\$&").replaceAll("!", '"\\!"');
  // bash mistakes a quote at the start for the opening one, and a quote at the end for the closing one.
  return (text.startsWith(open) ? open : "") + text + (text.endsWith(open) ? open : "");
}

/** Assumes the default of COMP_WORDBREAKS. */
function replacedEnd(line: string): string {
  let start = 0;
  for (const { 0: piece, 2: singleEnd, 4: doubleEnd, index } of line.matchAll(PIECE)) {
    if (/^[ \t\n=:;&|<>(]$/.test(piece) || singleEnd === "" || doubleEnd === "") start = index + 1;
    else if (piece === "@") start = index;
  }
  return line.slice(start);
}
