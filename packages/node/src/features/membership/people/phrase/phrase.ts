/**
 * Recovery phrases, and the boxes that they open (people.md §4). An error repeats no word that was typed.
 */
import { deriveKeyPair, open, seal, type KeyPair } from "@lattice/keyring/hpke";
import {
  coded,
  concatBytes,
  LatticeError,
  nearest,
  SEED_BYTES,
  sha256Parts,
  signerFromSeed,
  utf8,
  type Hash,
  type Random,
  type Signer,
} from "@lattice/model";
import { entropyToMnemonic, mnemonicToEntropy, validateMnemonic } from "@scure/bip39";
import { wordlist } from "@scure/bip39/wordlists/english.js";

const ENTROPY_BYTES = 16;
const WORD_COUNT = 12;
/** No two words of the list begin with the same four letters. */
const STEM_CHARS = 4;
const KEY_CONTEXT = utf8("lattice/phrase/1");
const BOX_CONTEXT = utf8("lattice/box/1");

export function newPhrase(random: Random): string {
  return phraseOf(random.bytes(ENTROPY_BYTES));
}

export function phraseOf(entropy: Uint8Array): string {
  return entropyToMnemonic(entropy, wordlist);
}

export function keysOfPhrase(text: string): KeyPair {
  return deriveKeyPair(secretOfPhrase(text));
}

export function secretOfPhrase(text: string): Uint8Array {
  return sha256Parts(KEY_CONTEXT, entropyOfPhrase(text));
}

/** Ignores case, numbering and punctuation. The first four letters of a word are enough. Throws `invalid-argument`. */
export function entropyOfPhrase(text: string): Uint8Array {
  const typed =
    text
      .normalize("NFKC")
      .toLowerCase()
      .match(/\p{L}+/gu) ?? [];
  const words = typed.map(
    (word) => (word.length === STEM_CHARS && wordlist.find((each) => each.startsWith(word))) || word,
  );
  if (words.length !== WORD_COUNT)
    throw invalid(`a recovery phrase has ${WORD_COUNT} words, and this one has ${words.length}`);
  const at = words.findIndex((word) => !wordlist.includes(word));
  if (at >= 0) {
    const guess = guessWord(words, at);
    const hint = guess === undefined ? ": check its spelling" : `; did you mean "${guess}"?`;
    throw invalid(`word ${at + 1} of the phrase is not in the list of words${hint}`);
  }
  if (!validateMnemonic(words.join(" "), wordlist))
    throw invalid("the phrase is invalid: check each word, and their order");
  return mnemonicToEntropy(words.join(" "), wordlist);
}

/** Makes a recovery key, and a function that seals its seed once the store has a genesis. */
export function newRecoveryKey(
  phraseKey: Uint8Array,
  random: Random,
  seed: Uint8Array = random.bytes(SEED_BYTES),
): { signer: Signer; seal: (genesisHash: Hash) => Uint8Array } {
  return {
    signer: signerFromSeed(seed),
    seal: (genesisHash) =>
      seal(phraseKey, seed, {
        info: concatBytes(BOX_CONTEXT, genesisHash),
        entropy: random.bytes(SEED_BYTES),
      }),
  };
}

/** Undefined if the box belongs to another phrase or store. */
export function openBox(keys: KeyPair, sealed: Uint8Array, genesisHash: Hash): Signer | undefined {
  const seed = seedInBox(keys, sealed, genesisHash);
  return seed && signerFromSeed(seed);
}

export function seedInBox(keys: KeyPair, sealed: Uint8Array, genesisHash: Hash): Uint8Array | undefined {
  const seed = open(keys, sealed, { info: concatBytes(BOX_CONTEXT, genesisHash) });
  return seed?.length === SEED_BYTES ? seed : undefined;
}

/** Prefers a word that gives the phrase a right checksum. */
function guessWord(words: readonly string[], at: number): string | undefined {
  const word = words[at]!;
  const fitting = wordlist.filter((each) => validateMnemonic(words.with(at, each).join(" "), wordlist));
  const byStem = (list: readonly string[]): string | undefined =>
    list.find((each) => each.slice(0, STEM_CHARS) === word.slice(0, STEM_CHARS));
  return byStem(fitting) ?? nearest(word, fitting) ?? byStem(wordlist) ?? nearest(word, wordlist);
}

function invalid(message: string): LatticeError {
  return new LatticeError("invalid-argument", coded("phrase-invalid", {}, message));
}
