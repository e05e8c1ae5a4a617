/** Runs in the page, and restores the list that pack-words.ts has shortened. */
export function unpackWords(packed: string): readonly string[] {
  const words: string[] = [];
  for (const [, sharedCount, ending] of packed.matchAll(/(\d)(\D*)/g))
    words.push((words.at(-1) ?? "").slice(0, Number(sharedCount)) + ending!);
  return Object.freeze(words);
}
