import { sep } from "node:path";
import { shellWord } from "@lattice/model/internal/untrusted-text";

/** Quotes a word for `tokenize`, if necessary. People also paste advice into a shell, which reads the same word. */
export function quoteWord(word: string): string {
  // Where paths have backslashes, `tokenize` does not read two of them as one.
  return sep === "\\" && word.includes(sep) ? `'${word.replaceAll("'", "'\\''")}'` : shellWord(word);
}
