/** Checks that somebody has written a phrase down, by asking for some of its words. */

const ASKED_COUNT = 3;

/** Returns places from 0, one in each part of the phrase, in ascending order. */
export function placesToAsk(wordCount: number, random: () => number = Math.random): number[] {
  const span = Math.floor(wordCount / ASKED_COUNT);
  return Array.from({ length: ASKED_COUNT }, (_, part) => part * span + Math.floor(random() * span));
}

export function isSameWord(typed: string, word: string): boolean {
  return typed.trim().toLowerCase() === word;
}
