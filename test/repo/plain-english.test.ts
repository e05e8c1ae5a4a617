import { expect, it } from "vitest";
import { phrasesIn } from "../../scripts/plain-english.ts";

it.each([
  ["the state is made anew", "anew"],
  ["Whoever reads this can write", "Whoever"],
  ["the word is no number", "is no"],
  ["the cursor is none of history", "is none"],
])("%j reads as if translated", (text, phrase) => {
  expect(phrasesIn(text)).toMatchObject([{ phrase }]);
});

it.each(["there is no leader", "it is no longer a member", "at most 3", "an owner may invite", "x is None"])(
  "%j is fine",
  (text) => expect(phrasesIn(text)).toEqual([]),
);
