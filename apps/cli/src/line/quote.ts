/** Quotes a word for POSIX shells, if necessary. */
export function quoteForShell(word: string): string {
  if (/^[\w@%+:,./=-]+$/.test(word)) return word;
  return `'${word.replaceAll("'", "'\\''")}'`;
}

/** Quotes a word for `tokenize`, if necessary. */
export function quoteWord(word: string): string {
  if (/^[^\s'"\\#]+$/.test(word)) return word;
  return `'${word.replaceAll("'", "'\\''")}'`;
}
