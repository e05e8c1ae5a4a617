/**
 * Keeps the phrases of a person's earlier accounts usable after a move to a new one (accounts.md).
 *
 * In each team, a phrase acts through a *recovery key*, and a key can remove only the younger keys of its person. The
 * phrase that a move adds to a team is younger than the device, and so could not remove it after a theft. The new
 * account therefore keeps the words of the old phrase in a note, encrypted (*sealed*) for the new phrase. A user who
 * types the new one can then act with both. A *phrase key* is the public key of a phrase.
 */
import type { Store } from "@lattice/kernel";
import { open, seal, type KeyPair } from "@lattice/keyring/hpke";
import { equalBytes, SEED_BYTES, utf8, type PubKey, type Random } from "@lattice/model";
import type { account } from "@lattice/proto";
import { KeyKind } from "@lattice/systemstore";
import { FORMER_ACCOUNTS_MAX } from "../../../../limits.ts";
import { includesBytes } from "../../members/key-checks.ts";
import { keysOfPhrase } from "../../people/phrase/phrase.ts";
import { recoveryKeysFor } from "../../people/add-phrase.ts";
import type { Notes } from "../own/notes.ts";

const CONTEXT = utf8("lattice/former-phrase/1");

export function hasWords({ sealed }: account.FormerPhrase): boolean {
  return sealed.length > 0;
}

export function sealFormerPhrase(words: string, newPhraseKey: Uint8Array, random: Random): Uint8Array {
  return seal(newPhraseKey, utf8(words), { info: CONTEXT, entropy: random.bytes(SEED_BYTES) });
}

/**
 * Returns the words, if the keys of the new phrase open them and they belong to the note's phrase key. That is checked
 * because any device, even a stolen one, can encrypt words for the new phrase.
 */
export function openFormerPhrase(
  { phraseKey, sealed }: account.FormerPhrase,
  newKeys: KeyPair,
): string | undefined {
  try {
    const words = new TextDecoder().decode(open(newKeys, sealed, { info: CONTEXT }));
    return equalBytes(keysOfPhrase(words).publicKey, phraseKey) ? words : undefined;
  } catch {
    // The note has no words, or they are sealed to another phrase.
    return undefined;
  }
}

/** Returns the phrase itself, and then the former phrases that it opens, each once. */
export function withFormerPhrases(notes: Notes, phrase: string): string[] {
  const keys = keysOfPhrase(phrase);
  const opened = uncutFirst(notes).flatMap((each) => openFormerPhrase(each, keys) ?? []);
  return [...new Set([phrase, ...opened])];
}

/** Like `withFormerPhrases`, but only the first few, because each attempt to join takes time. */
export function phrasesToJoinWith(notes: Notes, phrase: string): string[] {
  return withFormerPhrases(notes, phrase).slice(0, 1 + FORMER_ACCOUNTS_MAX);
}

/**
 * The notes about former phrases. A note is *cut* if its author was removed as of an earlier time, as after a theft.
 * Cut notes come last, because a thief may have written them.
 */
export function uncutFirst({ formerPhrases }: Notes): Notes["formerPhrases"] {
  return formerPhrases.toSorted((a, b) => Number(a.isCut) - Number(b.isCut));
}

/**
 * Returns the phrase, or a former one that it opens, whichever has the oldest recovery key of this node's person in the
 * root. If none has a key there, it returns the given one.
 */
export function seniorPhrase(notes: Notes, root: Store, phrase: string): string {
  if (notes.formerPhrases.length === 0) return phrase;
  const candidates = withFormerPhrases(notes, phrase).map((words) => ({
    words,
    keys: recoveryKeysFor(root, keysOfPhrase(words).publicKey),
  }));
  const oldestFirst = root.system.recoveryKeysOf(root.author);
  const [senior] = oldestFirst.flatMap(
    (key) => candidates.find(({ keys }) => includesBytes(keys, key)) ?? [],
  );
  return senior?.words ?? phrase;
}

/** The present recovery keys in a root with which a user can act by typing the account's phrase. */
export function usableRecoveryKeys({ phraseKey, formerPhrases }: Notes, root: Store): PubKey[] {
  const formerKeys = formerPhrases.filter(hasWords).map((each) => each.phraseKey);
  const phraseKeys = phraseKey ? [phraseKey, ...formerKeys] : formerKeys;
  const usable = phraseKeys.flatMap((each) => recoveryKeysFor(root, each));
  // `recoveryKeysFor` also finds keys that have been removed.
  return root.system.recoveryKeysOf(root.author).filter((key) => includesBytes(usable, key));
}

/** The recovery keys of former phrases with which nobody can act, usually because the move lacked their words. */
export function lostRecoveryKeys(notes: Notes, root: Store): PubKey[] {
  const usable = usableRecoveryKeys(notes, root);
  return formerRecoveryKeys(notes, root).filter((key) => !includesBytes(usable, key));
}

/**
 * The recovery keys of this node's person that the account does not know, and that came after one that it knows, oldest
 * first. Other devices have added them: either in a move that this one has not made yet, or as thieves.
 */
export function newerRecoveryKeys(notes: Notes, root: Store): PubKey[] {
  const { system, author } = root;
  // Keys that have lost their role count here. The device that has added a newer phrase may have ended the known one.
  const oldestFirst = system.keysOf(author).filter((key) => system.kindOf(key) === KeyKind.RECOVERY);
  // A single key cannot come after another, so the usual case needs no search.
  const hasSeveral = oldestFirst.length > 1;
  if (!hasSeveral || notes.phraseKey === undefined) return [];

  // The keys of former phrases count as known, because two devices may each have replaced the same lost phrase.
  const known = [...recoveryKeysFor(root, notes.phraseKey), ...formerRecoveryKeys(notes, root)];
  const start = oldestFirst.findIndex((key) => includesBytes(known, key));
  // No phrase of the account is in this root, so no key is newer. The status has a separate warning for that.
  if (start < 0) return [];
  const later = oldestFirst.slice(start).filter((key) => !includesBytes(known, key));
  return system.recoveryKeysOf(author).filter((key) => includesBytes(later, key));
}

export function formerRecoveryKeys({ formerPhrases }: Notes, root: Store): PubKey[] {
  return formerPhrases.flatMap(({ phraseKey }) => recoveryKeysFor(root, phraseKey));
}
