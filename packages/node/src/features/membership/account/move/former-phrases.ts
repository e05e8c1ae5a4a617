/** A phrase that a move has added ranks below the device. So the account keeps the older phrase, sealed to its own (accounts.md). */
import type { Store } from "@lattice/kernel";
import { open, seal } from "@lattice/keyring/hpke";
import { equalBytes, SEED_BYTES, utf8, type PubKey, type Random } from "@lattice/model";
import { keysOfPhrase } from "../../people/phrase/phrase.ts";
import { recoveryKeysFor } from "../../people/phrases.ts";
import type { Notes } from "../account-notes.ts";
import type { OwnAccount } from "../own-account.ts";

const CONTEXT = utf8("lattice/former-phrase/1");

/** Without the words, the note only says that this phrase is no stranger's. */
export async function noteFormerPhrase(
  own: OwnAccount,
  phraseKey: Uint8Array,
  words?: string,
): Promise<void> {
  const { random, people } = own.ports;
  const known = own.notes.formerPhrases.filter((each) => equalBytes(each.phraseKey, phraseKey));
  if (known.some((each) => words === undefined || each.sealed.length > 0)) return;
  const sealed = sealPhrase(words, people.newcomer.phraseKey!, random);
  await own.write({ oneofKind: "formerPhrase", formerPhrase: { phraseKey, sealed } });
}

export function sealPhrase(words: string | undefined, phraseKey: Uint8Array, random: Random): Uint8Array {
  if (words === undefined) return new Uint8Array(0);
  return seal(phraseKey, utf8(words), { info: CONTEXT, entropy: random.bytes(SEED_BYTES) });
}

/** The phrase itself, and then those that it opens. */
export function withFormerPhrases({ formerPhrases }: Pick<Notes, "formerPhrases">, phrase: string): string[] {
  const keys = keysOfPhrase(phrase);
  const opened = formerPhrases.flatMap(({ phraseKey, sealed }) => {
    try {
      const words = new TextDecoder().decode(open(keys, sealed, { info: CONTEXT }));
      return equalBytes(keysOfPhrase(words).publicKey, phraseKey) ? words : [];
    } catch {
      // The note has no words, or they are sealed to another phrase.
      return [];
    }
  });
  return [phrase, ...opened];
}

/** Returns the phrase, or one that it opens, whichever has the oldest recovery key of this node's person in the root. */
export function seniorPhrase(notes: Notes, root: Store, phrase: string): string {
  if (notes.formerPhrases.length === 0) return phrase;
  const all = withFormerPhrases(notes, phrase).map((words) => ({
    words,
    keys: recoveryKeysFor(root, keysOfPhrase(words).publicKey),
  }));
  const [senior] = root.system
    .recoveryKeysOf(root.author)
    .flatMap((key) => all.find(({ keys }) => has(keys, key)) ?? []);
  return senior?.words ?? phrase;
}

/** The present recovery keys with which the account's phrase can act in a root. */
export function keysAtHand({ phraseKey, formerPhrases }: Notes, root: Store): PubKey[] {
  const former = formerPhrases.filter(({ sealed }) => sealed.length > 0).map((each) => each.phraseKey);
  const keys = [...(phraseKey ? [phraseKey] : []), ...former].flatMap((each) => recoveryKeysFor(root, each));
  return root.system.recoveryKeysOf(root.author).filter((key) => has(keys, key));
}

/** Those of the phrases that a device has moved away from without their words. */
export function lostPhrases(notes: Notes, root: Store): PubKey[] {
  const atHand = keysAtHand(notes, root);
  return notes.formerPhrases
    .flatMap(({ phraseKey }) => recoveryKeysFor(root, phraseKey))
    .filter((key) => !has(atHand, key));
}

/** A recovery key of this node's person that came after the account's, and that the account does not know. */
export function newerPhraseIn({ phraseKey, formerPhrases }: Notes, root: Store): PubKey | undefined {
  const present = root.system.recoveryKeysOf(root.author);
  if (present.length < 2 || phraseKey === undefined) return undefined;
  const own = recoveryKeysFor(root, phraseKey);
  const known = [...own, ...formerPhrases.flatMap((each) => recoveryKeysFor(root, each.phraseKey))];
  const at = present.findIndex((key) => has(own, key));
  return at < 0 ? undefined : present.slice(at).findLast((key) => !has(known, key));
}

function has(keys: readonly PubKey[], key: PubKey): boolean {
  return keys.some((each) => equalBytes(each, key));
}
