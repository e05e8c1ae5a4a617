/**
 * The cryptography of recovery phrases (people.md §4).
 *
 * A phrase is twelve words of BIP 39, from which a key pair follows. A node keeps only the public half, the
 * `phraseKey`. In each store, a person has a *recovery key*, which admits their new devices. Its *seed*, the private
 * half, is random. The log holds that seed in a *box*, which is *sealed*: encrypted for the phrase key, and bound to
 * that store. So a node can make recovery keys at any time, but can use one only with the phrase.
 *
 * A phrase is a secret, so no error repeats a word that was typed. An error suggests at most one word, for one that is
 * mistyped.
 */
import { deriveKeyPair, open, seal, type KeyPair } from "@lattice/keyring/hpke";
import {
  coded,
  concatBytes,
  equalBytes,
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

/** Throws `invalid-argument` if the phrase is mistyped. */
export function keysOfPhrase(text: string): KeyPair {
  return deriveKeyPair(secretOfPhrase(text));
}

/** The secret from which the phrase's key pair follows. An account derives its own seed from it too. */
export function secretOfPhrase(text: string): Uint8Array {
  return sha256Parts(KEY_CONTEXT, entropyOfPhrase(text));
}

/** Ignores case, numbering and punctuation. The first four letters of a word are enough. Throws `invalid-argument`. */
export function entropyOfPhrase(text: string): Uint8Array {
  const words = wordsOf(text);
  if (words.length !== WORD_COUNT)
    throw invalid(`a recovery phrase has ${WORD_COUNT} words, and this one has ${words.length}`);

  const unknownAt = words.findIndex((word) => !wordlist.includes(word));
  if (unknownAt >= 0) {
    const guess = guessWord(words, unknownAt);
    const hint = guess === undefined ? ": check its spelling" : `; did you mean "${guess}"?`;
    throw invalid(`word ${unknownAt + 1} of the phrase is not in the list of words${hint}`);
  }

  if (!validateMnemonic(words.join(" "), wordlist))
    throw invalid("the phrase is invalid: check each word, and their order");
  return mnemonicToEntropy(words.join(" "), wordlist);
}

/** Splits a text into its runs of letters, and completes those that are the stem of a word. */
function wordsOf(text: string): string[] {
  // The normal form turns ligatures and full-width letters into plain ones, as in text that was copied from a document.
  const normal = text.normalize("NFKC").toLowerCase();
  const typed = normal.match(/\p{L}+/gu) ?? [];
  return typed.map((word) => {
    if (word.length !== STEM_CHARS) return word;
    return wordlist.find((each) => each.startsWith(word)) ?? word;
  });
}

/**
 * Makes a recovery key, and a function that seals its seed. The box is bound to the hash of the *genesis*, the store's
 * first write. That does not exist yet if this key is to sign it, so sealing is a separate step. Only an *account*, a
 * person's private store, gives a `seed`, since it derives its key from the phrase.
 */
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

/** Returns the recovery key in a box. Undefined if the box belongs to another phrase or store. */
export function openBox(keys: KeyPair, sealed: Uint8Array, genesisHash: Hash): Signer | undefined {
  const seed = seedInBox(keys, sealed, genesisHash);
  return seed && signerFromSeed(seed);
}

/** Like `openBox`, for the box of a known key. Anybody can seal a box for a phrase, so its seed must be that key's. */
export function openKey(
  keys: KeyPair,
  { key, sealed }: Readonly<Record<"key" | "sealed", Uint8Array>>,
  genesisHash: Hash,
): Signer | undefined {
  const signer = openBox(keys, sealed, genesisHash);
  return signer && equalBytes(signer.publicKey, key) ? signer : undefined;
}

export function seedInBox(keys: KeyPair, sealed: Uint8Array, genesisHash: Hash): Uint8Array | undefined {
  const seed = open(keys, sealed, { info: concatBytes(BOX_CONTEXT, genesisHash) });
  // Anybody who knows the phrase key can seal a box, with any content.
  return seed?.length === SEED_BYTES ? seed : undefined;
}

/**
 * Guesses what was meant by the unknown word at this position. It prefers a word that gives the phrase a right
 * checksum. If another word is wrong too, none may fit, so the whole list is the fallback.
 */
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
