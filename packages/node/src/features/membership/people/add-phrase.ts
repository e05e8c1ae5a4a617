/**
 * Adds the user's recovery phrase to one team, so that it can bring them back after the loss of all devices (people.md
 * §4). It also says whether a team has a given phrase.
 *
 * A phrase acts in each team's top store, its *root*, through a random *recovery key*. The op that admits this key
 * carries the key's secret, encrypted for the phrase's public key, `phraseKey`. So a node can add a phrase without
 * knowing its words. The op also has a *tag*, a hash by which the phrase finds its key. A *person* is the group of keys
 * of one user.
 */
import { assertEffect, type Store } from "@lattice/kernel";
import { cipherOf } from "@lattice/kernel/internal";
import { equalBytes, type PubKey, type Random } from "@lattice/model";
import { KeyKind } from "@lattice/systemstore";
import type { Actor } from "./actor.ts";
import { boxTag, recoveryOf } from "./recovery-keys.ts";
import { recoveryAdmission } from "./enrolment.ts";
import { newRecoveryKey } from "./phrase/phrase.ts";

export interface PhraseAddition {
  /** The key that admits the new recovery key. */
  readonly actor: Actor;
  readonly phraseKey: Uint8Array;
  readonly random: Random;
}

/** The recovery keys of this node's person, present or not, that belong to the phrase. */
export function recoveryKeysFor({ system, author, genesisHash }: Store, phraseKey: Uint8Array): PubKey[] {
  const tag = boxTag(phraseKey, genesisHash);
  return system.keysOf(author).filter((key) => {
    const recovery = system.kindOf(key) === KeyKind.RECOVERY ? recoveryOf(system, key) : undefined;
    return recovery !== undefined && equalBytes(recovery.tag, tag);
  });
}

/**
 * Whether any person has ever had the phrase here. It may have been removed because it has leaked, so no node adds it
 * unasked.
 */
export function isKnownPhrase({ system, genesisHash }: Store, phraseKey: Uint8Array): boolean {
  const tag = boxTag(phraseKey, genesisHash);
  const recoveries = system.allKeys().flatMap((key) => recoveryOf(system, key) ?? []);
  return recoveries.some((each) => equalBytes(each.tag, tag));
}

/** Whether the phrase has a recovery key in this node's person that still has a role. */
export function canRecoverWith(root: Store, phraseKey: Uint8Array): boolean {
  return recoveryKeysFor(root, phraseKey).some((key) => root.roster.can(key, "read"));
}

/**
 * Does nothing if the phrase works in the store already. A key can remove only the younger keys of its person, so the
 * new one cannot remove the present devices. If it could, a thief with one device could add a phrase, and remove all
 * others.
 */
export async function addPhrase(root: Store, { actor, phraseKey, random }: PhraseAddition): Promise<void> {
  const recovery = newRecoveryKey(phraseKey, random);
  if (canRecoverWith(root, phraseKey)) return;

  const { genesisHash, system, author } = root;
  // A key can give no higher role than its own, so the new one gets that of the actor.
  const placement = { genesisHash, person: system.personOf(author), role: system.roleNow(actor.key) };
  const ids = await actor.write([recoveryAdmission(recovery, placement, phraseKey)]);
  for (const id of ids) assertEffect(root, { id });

  // The phrase opens an encrypted store only through an encryption key that is made after its admission. This waits for
  // that key.
  await cipherOf(root)?.whenReady();
}
