/**
 * Refuses a revocation whose author does not outrank its target, and tells the user who could write it (people.md §2).
 *
 * The author, or *actor*, is this node's key, or the recovery key that the user's phrase opens. Within a person, an
 * older key outranks a younger one, and the recovery key is usually the oldest. So the remedy is often to give the
 * phrase. `roster.mayRevoke` decides; the rest of this file only chooses the words.
 */
import { assertOutranks, type Store } from "@lattice/kernel";
import { advice, coded, equalBytes, LatticeError, reason, type PubKey, type Reason } from "@lattice/model";
import type { Membership } from "../../../stores/membership.ts";
import { includesBytes, isSamePerson } from "./key-checks.ts";

export interface RankPorts {
  readonly membership: Membership;
  /** `lostPhrases` returns the recovery keys of this node's person with which the user can no longer act. */
  readonly account: { lostPhrases(root: Store): readonly PubKey[] };
}

/** Throws `permission-denied`. */
export function assertMayRevoke(
  root: Store,
  { actor, target }: { actor: PubKey; target: PubKey },
  { membership, account }: RankPorts,
): void {
  const { system, roster, author } = root;
  if (roster.mayRevoke(actor, target)) return;

  const name = membership.labelOf(root, target);
  const allPhrases = system.recoveryKeysOf(author);
  const lostPhrases = account.lostPhrases(root);
  const usablePhrases = allPhrases.filter((key) => !includesBytes(lostPhrases, key));
  const outranked = (text: Reason): LatticeError =>
    new LatticeError("permission-denied", coded("outranked", { member: name }, text));

  const hasGivenPhrase = !equalBytes(actor, author);
  if (hasGivenPhrase) throw outranked(`the recovery phrase does not outrank ${name}: ask an owner that does`);
  // A change of the user's own person also targets its recovery key, which only the phrase can act for.
  if (includesBytes(usablePhrases, target))
    throw phraseNeeded("this also changes the role of your recovery key");
  if (usablePhrases.some((key) => roster.mayRevoke(key, target)))
    throw phraseNeeded(`this node does not outrank ${name}, but its recovery phrase does`);

  const isOlderOwnKey = !equalBytes(target, author) && isSamePerson(system, target, author);
  if (isOlderOwnKey)
    throw outranked(reason`${name} is older than this node: ${remedy(root, target, lostPhrases)}`);

  // The kernel has the words for the remaining cases: another person's key, or this node itself. The actor is this node
  // here, so the call always throws.
  assertOutranks(root, target);
}

function phraseNeeded(why: string): LatticeError {
  const text = reason`${why}: ${advice("give-phrase", "give the phrase")}`;
  return new LatticeError("permission-denied", coded("phrase-needed", {}, text));
}

/** Says how to revoke a key of the user's own person that neither this node nor a usable phrase outranks. */
function remedy(root: Store, target: PubKey, lostPhrases: readonly PubKey[]): Reason {
  const copy = advice("copy-store", "copy the store");
  if (equalBytes(target, root.history.genesis.intention.author))
    return reason`it has created the store, so nobody outranks it; use that device, or ${copy} if it is stolen`;
  if (lostPhrases.length > 0)
    return reason`that takes an older device, your older phrase or an admin that outranks it; if there is none, and it is stolen, ${copy}`;
  return "use an older device, or ask an admin that outranks it";
}
