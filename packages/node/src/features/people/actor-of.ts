/** Chooses the key for a change of roles. It has a file of its own, so that pages load it with the first such change. */
import type { Store } from "@lattice/kernel";
import { LatticeError, type Clock } from "@lattice/model";
import { keyActor, ownActor, type Actor } from "./actor.ts";
import { boxOf } from "./boxes.ts";
import { loadPhraseCode } from "./load-phrase-code.ts";

/** Throws `permission-denied` if the phrase is not that of this node's person. */
export async function actorOf(root: Store, phrase: string | undefined, clock: Clock): Promise<Actor> {
  if (phrase === undefined) return ownActor(root);
  const code = await loadPhraseCode();
  const keys = code.keysOfPhrase(phrase);
  const box = boxOf(root.system, root.author);
  if (box === undefined)
    throw new LatticeError("permission-denied", "this node's person has no recovery phrase in this store");
  const signer = code.openBox(keys, box.sealed, root.genesisHash);
  if (signer === undefined)
    throw new LatticeError("permission-denied", "this is not the recovery phrase of this node's person");
  return keyActor(root, signer, clock);
}
