/**
 * Recovers a person on this node without any other member, from a copy of the store that the node has imported
 * (people.md §4).
 *
 * The user's recovery phrase opens a recovery key, whose sealed seed is in the log. That key admits this node as a
 * device of its person, in this node's own copy. A join does this as a last resort, because the members know nothing of
 * the new device until it reaches one of them.
 */
import type { Store } from "@lattice/kernel";
import { equalBytes, type Clock } from "@lattice/model";
import { keyActor } from "./actor.ts";
import { boxTag, recoveryKeysOf, recoveryKeysWith } from "./boxes.ts";
import { admission, type Newcomer } from "./enrolment.ts";
import { keysOfPhrase, openBox } from "./phrase/phrase.ts";

/** Resolves with whether the caller should go on, and take the keys of the store with the phrase. */
export async function recoverFromCopy(
  root: Store,
  phrase: string,
  { signer, name, clock }: Newcomer & { readonly clock: Clock },
): Promise<boolean> {
  const { system, genesisHash } = root;
  const keys = keysOfPhrase(phrase);
  const isKnown = system.admissionOf(root.author) !== undefined;
  if (isKnown) {
    // Nothing is left to do, unless an earlier recovery crashed after the admission, and left an encrypted store
    // without its keys.
    if (!root.gate.find("locked")) return false;
    return recoveryKeysOf(system, root.author).some(
      ({ sealed }) => openBox(keys, sealed, genesisHash) !== undefined,
    );
  }

  // Anybody can copy the tag of a phrase, so each key with that tag is tried.
  for (const { key, consent, sealed } of recoveryKeysWith(system, boxTag(keys.publicKey, genesisHash))) {
    const recovery = openBox(keys, sealed, genesisHash);
    if (recovery === undefined || !equalBytes(recovery.publicKey, key)) continue;

    const seat = { genesisHash, person: consent.person, role: system.roleNow(key) };
    await keyActor(root, recovery, clock).write([admission(signer, seat, { name })]);
    return system.isMember(root.author);
  }
  return false;
}
