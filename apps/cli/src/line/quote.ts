/** Quotes a word for `tokenize`, if necessary. */
export function quoteWord(word: string): string {
  if (/^[^\s'"\\#]+$/.test(word)) return word;
  return `'${word.replaceAll("'", "'\\''")}'`;
}
