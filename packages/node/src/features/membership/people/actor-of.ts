/** Chooses the key for a change of roles. */
import type { Store } from "@lattice/kernel";
import { coded, equalBytes, LatticeError, type Clock } from "@lattice/model";
import { keyActor, ownActor, type Actor } from "./actor.ts";
import { recoveryKeysOf } from "./boxes.ts";
import { keysOfPhrase, openBox } from "./phrase/phrase.ts";

/** Throws `permission-denied` if the phrase is not that of this node's person. */
export function actorOf(root: Store, phrase: string | undefined, clock: Clock): Actor {
  if (phrase === undefined) return ownActor(root);
  const keys = keysOfPhrase(phrase);
  const all = recoveryKeysOf(root.system, root.author);
  if (all.length === 0)
    throw new LatticeError("permission-denied", "this node's person has no recovery phrase in this store");
  for (const { key, sealed } of all) {
    const signer = openBox(keys, sealed, root.genesisHash);
    if (signer !== undefined && equalBytes(signer.publicKey, key)) return keyActor(root, signer, clock);
  }
  throw new LatticeError(
    "permission-denied",
    coded("phrase-wrong", {}, "this is not the recovery phrase of this node's person"),
  );
}
