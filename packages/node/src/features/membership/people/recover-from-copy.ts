/** Recovers without any other member, from a copy that this node has imported (people.md §4). */
import type { Store } from "@lattice/kernel";
import { equalBytes, type Clock } from "@lattice/model";
import { keyActor } from "./actor.ts";
import { boxTag, recoveryKeysOf, recoveryKeysWith } from "./boxes.ts";
import { admission, type Newcomer } from "./enrolment.ts";
import { keysOfPhrase, openBox } from "./phrase/phrase.ts";

/** Returns false if the copy knows this node already, or has no present member with this phrase. */
export async function recoverFromCopy(
  root: Store,
  phrase: string,
  { signer, name, clock }: Newcomer & { readonly clock: Clock },
): Promise<boolean> {
  const { system, genesisHash } = root;
  const keys = keysOfPhrase(phrase);
  if (system.admissionOf(root.author) !== undefined) {
    // A crash may have come before it has kept the keys.
    const own = root.gate.find("locked") ? recoveryKeysOf(system, root.author) : [];
    return own.some(({ sealed }) => openBox(keys, sealed, genesisHash) !== undefined);
  }
  for (const { key, consent, sealed } of recoveryKeysWith(system, boxTag(keys.publicKey, genesisHash))) {
    const recovery = openBox(keys, sealed, genesisHash);
    if (recovery === undefined || !equalBytes(recovery.publicKey, key)) continue;
    const seat = { genesisHash, person: consent.person, role: system.roleNow(key) };
    await keyActor(root, recovery, clock).write([admission(signer, seat, { name })]);
    return system.isMember(root.author);
  }
  return false;
}
