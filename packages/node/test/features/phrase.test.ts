import { sha256, systemRandom, utf8 } from "@lattice/model";
import { expect, it } from "vitest";
import {
  keysOfPhrase,
  newPhrase,
  newRecoveryKey,
  openBox,
} from "../../src/features/membership/people/phrase/phrase.ts";

/** From the test vectors of BIP 39. */
const PHRASE = "legal winner thank year wave sausage worth useful legal winner thank yellow";

it("a box opens only with its phrase, and only in its store", () => {
  const store = sha256(utf8("a"));
  const other = sha256(utf8("b"));
  const keys = keysOfPhrase(PHRASE);
  const recovery = newRecoveryKey(keys.publicKey, systemRandom);
  const box = recovery.seal(store);
  expect(openBox(keys, box, store)?.publicKey).toEqual(recovery.signer.publicKey);
  expect(openBox(keys, box, other)).toBeUndefined();
  expect(openBox(keysOfPhrase(newPhrase(systemRandom)), box, store)).toBeUndefined();
});

it("a phrase may have numbers, capitals and line breaks", () => {
  const lines = PHRASE.split(" ").map((word, at) => `${at + 1}. ${word.toUpperCase()}`);
  expect(keysOfPhrase(`\ufeff${lines.join("\r\n")}\r\n`).publicKey).toEqual(keysOfPhrase(PHRASE).publicKey);
});

it.each([
  [
    PHRASE.replace("sausage", "sausige"),
    'word 6 of the phrase is not in the list of words; did you mean "sausage"?',
  ],
  [PHRASE.replace("wave", "wvae"), 'word 5 of the phrase is not in the list of words; did you mean "wave"?'],
  [
    PHRASE.replace("wave", "xxxxxxxxx"),
    "word 5 of the phrase is not in the list of words: check its spelling",
  ],
  [PHRASE.replace("year wave", "wave year"), "the phrase is invalid: check each word, and their order"],
  [PHRASE.replace(" yellow", ""), "a recovery phrase has 12 words, and this one has 11"],
  ["", "a recovery phrase has 12 words, and this one has 0"],
])("%j is refused with the reason", (phrase, message) => {
  expect(() => keysOfPhrase(phrase)).toThrow(message);
});
