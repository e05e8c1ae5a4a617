/**
 * Recovers a person on this node without any other member, from a copy of the store that the node has imported
 * (people.md §4).
 *
 * The user's recovery phrase opens a *recovery key*, whose encrypted secret is in the log, as `sealed`. That key admits
 * this node as a device of its *person*, the group of that user's keys, in this node's own copy. A join does this as a
 * last resort, because the members know nothing of the new device until it reaches one of them.
 */
import type { Store } from "@lattice/kernel";
import type { Clock } from "@lattice/model";
import { findActor } from "./actor.ts";
import { recoveryKeysOf, recoveryOf } from "./recovery-keys.ts";
import { admission, type Newcomer } from "./enrolment.ts";
import { judgeCopy } from "./judge-copy.ts";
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
  const { system, author, genesisHash } = root;
  const keys = keysOfPhrase(phrase);
  const actor = findActor(root, phrase, clock);
  const verdict = judgeCopy({
    knowsNode: system.admissionOf(author) !== undefined,
    isLocked: root.gate.find("locked") !== undefined,
    // A forged `sealed` could open to some other key. That does no harm here, because this fact makes no key sign.
    isOwnPhrase: recoveryKeysOf(system, author).some(({ sealed }) => openBox(keys, sealed, genesisHash)),
    opensKey: actor !== undefined,
  });
  if (verdict !== "admit") return verdict === "fetch-keys";

  const { person } = recoveryOf(system, actor!.key)!.consent;
  await actor!.write([
    admission(signer, { genesisHash, person, role: system.roleNow(actor!.key) }, { name }),
  ]);
  // The admission may not be enough, as when the person has too many devices.
  return system.isMember(author);
}
