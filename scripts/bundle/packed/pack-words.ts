/**
 * Shortens a sorted list of words by front coding: a digit stands for the letters that a word shares with the one before it.
 * So "abandon", "ability" and "able" become "0abandon2ility2le". unpack-words.ts restores them when the page starts.
 */

/** The words have only the letters a to z, and at most nine of them. */
export function packWords(words: readonly string[]): string {
  const packed = words.map((word, at) => {
    const previous = words[at - 1] ?? "";
    let sharedCount = 0;
    while (sharedCount < word.length && word[sharedCount] === previous[sharedCount]) sharedCount++;
    return `${sharedCount}${word.slice(sharedCount)}`;
  });
  return packed.join("");
}
