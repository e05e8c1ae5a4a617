/**
 * Refuses a revocation whose author does not outrank its targets, and tells the user who could write it (people.md §2).
 *
 * The author, or *actor*, is this node's key, or the recovery key that the user's phrase opens. Within a person, an
 * older key outranks a younger one, and the recovery key is usually the oldest. So the remedy is often to give the
 * phrase. `roster.mayRevoke` decides; the rest of this file only chooses the words.
 */
import { assertOutranks, type Store } from "@lattice/kernel";
import { advice, coded, equalBytes, LatticeError, reason, type PubKey, type Reason } from "@lattice/model";
import type { Membership } from "../../../stores/membership.ts";
import { COPY_WITHOUT, mayRemove, needsLostPhrase, turnToSeniors } from "../people/rank/seniors.ts";
import { includesBytes, isSamePerson } from "./key-checks.ts";

const EARLIER_PHRASE = advice("give-earlier-phrase", "your earlier phrase");

export interface RankPorts {
  readonly membership: Membership;
  /** `lostPhrases` returns the recovery keys of this node's person with which the user can no longer act. */
  readonly account: { lostPhrases(root: Store): readonly PubKey[] };
}

interface Revoking {
  readonly actor: PubKey;
  readonly targets: readonly PubKey[];
  /** This node signs instead of a given phrase that it outranks, so `actor` does not show this. */
  readonly hasGivenPhrase: boolean;
}

/** Throws `permission-denied`. */
export function assertMayRevoke(
  root: Store,
  { actor, targets, hasGivenPhrase }: Revoking,
  { membership, account }: RankPorts,
): void {
  const { system, roster, author } = root;
  const refused = targets.filter((key) => !roster.mayRevoke(actor, key));
  if (refused.length === 0) return;
  // The remedy must be good for all targets, so the error is about the highest one.
  const target = refused.reduce((top, key) => (roster.outranks(key, top) ? key : top));

  const name = membership.labelOf(root, target);
  const lostPhrases = account.lostPhrases(root);
  const seniors = turnToSeniors(root, [target]);
  const remedy = seniors ?? reason`nobody does; ${COPY_WITHOUT}`;
  const outranked = (text: Reason): LatticeError =>
    new LatticeError("permission-denied", coded("outranked", { member: name }, text));

  const isOwnPhrase = includesBytes(system.recoveryKeysOf(author), target);
  if (isOwnPhrase && (hasGivenPhrase || includesBytes(lostPhrases, target))) {
    const addOwner = reason`you can still ${advice("add-owner", "add an owner")}; `;
    const instead = seniors ?? reason`${roster.can(author, "own") ? addOwner : ""}${COPY_WITHOUT}`;
    throw outranked(
      reason`only ${EARLIER_PHRASE} can give up its role, which it keeps if it is lost: ${instead}`,
    );
  }
  const isOlderOwnDevice = !equalBytes(target, author) && isSamePerson(system, target, author);
  if (isOlderOwnDevice && !isOwnPhrase && needsLostPhrase(root, { targets: [target], lostPhrases }))
    throw outranked(
      reason`${name} is older than your present phrase: run this again with ${EARLIER_PHRASE} if you find it; otherwise, ${seniors ?? COPY_WITHOUT}`,
    );
  if (hasGivenPhrase) throw outranked(reason`the recovery phrase does not outrank ${name}: ${remedy}`);
  // A change of the user's own person also targets its recovery key, which only the phrase can act for.
  if (isOwnPhrase) throw phraseNeeded("this also changes the role of your recovery key");
  if (mayRemove(root, { targets: [target], lostPhrases }))
    throw phraseNeeded(`this node does not outrank ${name}, but its recovery phrase does`);

  if (isOlderOwnDevice) {
    const instead = seniors ?? reason`only that device can give up its role; ${COPY_WITHOUT}`;
    throw outranked(reason`${name} is older than this node: ${instead}`);
  }

  // The kernel has the words for the remaining cases: another person's key, or this node itself. The actor is this node
  // here, so the call always throws.
  assertOutranks(root, target, remedy);
}

function phraseNeeded(why: string): LatticeError {
  const text = reason`${why}: ${advice("give-phrase", "give the phrase")}`;
  return new LatticeError("permission-denied", coded("phrase-needed", {}, text));
}
