/** Adds a recovery phrase to a person (people.md §4). */
import { assertEffect, type Store } from "@lattice/kernel";
import { cipherOf } from "@lattice/kernel/internal";
import { advice, equalBytes, reason, type PubKey, type Random } from "@lattice/model";
import { KeyKind } from "@lattice/systemstore";
import type { Actor } from "./actor.ts";
import { boxTag, recoveryOf } from "./boxes.ts";
import { recoveryAdmission } from "./enrolment.ts";
import { newRecoveryKey } from "./phrase/phrase.ts";

export const UPGRADE = reason`an admin must ${advice("upgrade", "upgrade the store")}`;

export interface Adding {
  readonly actor: Actor;
  readonly phraseKey: Uint8Array;
  readonly random: Random;
}

/** Below level 4, release 0.3 takes a recovery key for one only if the first key of its person has admitted it. */
export function mayAddPhrase({ system, author }: Store): boolean {
  if (system.hasTickets()) return true;
  return system.hasPeople() && equalBytes(system.personOf(author), author) && !system.recoveryKeyOf(author);
}

/** The recovery keys of this node's person, present or not, that belong to the phrase. */
export function recoveryKeysFor({ system, author, genesisHash }: Store, phraseKey: Uint8Array): PubKey[] {
  const tag = boxTag(phraseKey, genesisHash);
  return system.keysOf(author).filter((key) => {
    const recovery = system.kindOf(key) === KeyKind.RECOVERY ? recoveryOf(system, key) : undefined;
    return recovery !== undefined && equalBytes(recovery.tag, tag);
  });
}

/** Whether any person has ever had the phrase here. It may have been removed because it has leaked, so no node adds it unasked. */
export function isKnownPhrase({ system, genesisHash }: Store, phraseKey: Uint8Array): boolean {
  const tag = boxTag(phraseKey, genesisHash);
  return system.allKeys().some((key) => equalBytes(recoveryOf(system, key)?.tag ?? key, tag));
}

export function isCovered(root: Store, phraseKey: Uint8Array): boolean {
  return recoveryKeysFor(root, phraseKey).some((key) => root.roster.can(key, "read"));
}

/** The new key ranks like a new device, because a thief could claim any higher rank too. */
export async function addPhrase(root: Store, { actor, phraseKey, random }: Adding): Promise<void> {
  const recovery = newRecoveryKey(phraseKey, random);
  if (isCovered(root, phraseKey)) return;
  const { genesisHash, system, author } = root;
  const seat = { genesisHash, person: system.personOf(author), role: system.roleNow(actor.key) };
  for (const id of await actor.write([recoveryAdmission(recovery, seat, phraseKey)]))
    assertEffect(root, { id });
  // The phrase opens an encrypted store only through a key that is made after it.
  await cipherOf(root)?.whenReady();
}
