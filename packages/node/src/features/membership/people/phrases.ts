/**
 * Adds a recovery phrase to this node's person in a root store, and finds the keys that a phrase has there
 * (people.md §4).
 *
 * A phrase has a *recovery key* of its own in each store. That key's admission holds its seed, sealed for the
 * `phraseKey`, which is the public key of the phrase. It also holds a *tag*, a hash by which it is found. A phrase
 * *covers* a store while its recovery key has a role there.
 */
import { assertEffect, type Store } from "@lattice/kernel";
import { cipherOf } from "@lattice/kernel/internal";
import { equalBytes, type PubKey, type Random } from "@lattice/model";
import { KeyKind } from "@lattice/systemstore";
import type { Actor } from "./actor.ts";
import { boxTag, recoveryOf } from "./boxes.ts";
import { recoveryAdmission } from "./enrolment.ts";
import { newRecoveryKey } from "./phrase/phrase.ts";

export interface Adding {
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
  // Most keys have no tag. `?? key` only gives `equalBytes` some bytes that do not match.
  return system.allKeys().some((key) => equalBytes(recoveryOf(system, key)?.tag ?? key, tag));
}

export function isCovered(root: Store, phraseKey: Uint8Array): boolean {
  return recoveryKeysFor(root, phraseKey).some((key) => root.roster.can(key, "read"));
}

/**
 * Does nothing if the phrase covers the store already. The new key ranks like a new device, because a thief could claim
 * any higher rank too.
 */
export async function addPhrase(root: Store, { actor, phraseKey, random }: Adding): Promise<void> {
  // Making the key has no effect on the store, so it does not matter that this comes before the check.
  const recovery = newRecoveryKey(phraseKey, random);
  if (isCovered(root, phraseKey)) return;

  const { genesisHash, system, author } = root;
  // A key can give no higher role than its own, so the new one gets that of the actor.
  const seat = { genesisHash, person: system.personOf(author), role: system.roleNow(actor.key) };
  const ids = await actor.write([recoveryAdmission(recovery, seat, phraseKey)]);
  for (const id of ids) assertEffect(root, { id });

  // The phrase opens an encrypted store only through an encryption key that is made after its admission. This waits for
  // that key.
  await cipherOf(root)?.whenReady();
}
