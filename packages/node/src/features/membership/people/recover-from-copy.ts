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

/**
 * Resolves with true if this node is admitted, and the caller must now fetch an encrypted store's keys with the phrase.
 * Resolves with false if the copy does not help.
 */
export async function recoverFromCopy(
  root: Store,
  phrase: string,
  { signer, name, clock }: Newcomer & { readonly clock: Clock },
): Promise<boolean> {
  const { system, genesisHash } = root;
  const keys = keysOfPhrase(phrase);
  const isKnown = system.admissionOf(root.author) !== undefined;
  if (isKnown) {
    // A node that the copy knows is not admitted again, even if it was removed. But an earlier recovery may have
    // crashed after the admission, and left an encrypted store `locked`, without its keys. The caller then goes on if
    // the phrase belongs to this node's person. Unlike below, the seed signs nothing, so it is enough that a box opens.
    if (!root.gate.find("locked")) return false;
    return recoveryKeysOf(system, root.author).some(
      ({ sealed }) => openBox(keys, sealed, genesisHash) !== undefined,
    );
  }

  // The log has a *tag* beside each recovery key, which is a hash of the phrase's public key. Anybody can copy a tag,
  // or seal a seed for that public key. So each key with the tag is tried, and the seed must be that of this very key.
  for (const { key, consent, sealed } of recoveryKeysWith(system, boxTag(keys.publicKey, genesisHash))) {
    const recovery = openBox(keys, sealed, genesisHash);
    if (recovery === undefined || !equalBytes(recovery.publicKey, key)) continue;

    const seat = { genesisHash, person: consent.person, role: system.roleNow(key) };
    await keyActor(root, recovery, clock).write([admission(signer, seat, { name })]);
    // The admission may not be enough, as when the person has too many devices.
    return system.isMember(root.author);
  }
  return false;
}
