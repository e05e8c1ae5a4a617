/**
 * Refuses a removal, or a lower role, if the user lacks the right to it, and says who has that right. The key that
 * signs must *outrank* each *target*, each key to revoke. `judgeRank` decides, `Obstacle` explains each case, and this
 * file has the words.
 *
 * Within a person, older keys outrank younger ones. The oldest is usually the *recovery key*, which the user's recovery
 * phrase opens. Say Ben wants to remove his laptop from his newer phone. He is told to give the phrase.
 */
import { assertOutranks, type Store } from "@lattice/kernel";
import { advice, assert, coded, LatticeError, reason, type PubKey, type Reason } from "@lattice/model";
import type { Membership } from "../../../stores/membership.ts";
import { COPY_WITHOUT, askSeniorsAdvice } from "../people/rank/seniors.ts";
import { judgeRank, obstacleOf, type Obstacle, type Revoking } from "./rules/rank.ts";

const EARLIER_PHRASE = advice("give-earlier-phrase", "your earlier phrase");

export interface RankPorts {
  readonly membership: Membership;
  /** `lostPhrases` returns the recovery keys of this node's person with which the user can no longer act. */
  readonly account: { lostPhrases(root: Store): readonly PubKey[] };
}

/**
 * Returns the targets to revoke in `root`, the store that lists the members. If the signer may not revoke one, this
 * throws `permission-denied`, and says who could.
 */
export function revocableTargets(
  root: Store,
  revoking: Revoking & { readonly hasGivenPhrase: boolean },
  { membership, account }: RankPorts,
): readonly PubKey[] {
  const verdict = judgeRank(root, revoking);
  if (verdict.kind === "allowed") return verdict.targets;

  const { target } = verdict;
  const obstacle = obstacleOf(root, target, { ...revoking, lostPhrases: account.lostPhrases(root) });
  const name = membership.labelOf(root, target);
  // This advises a device or person that outranks the target, such as "use laptop, or ask Ann". Without one, the only
  // remedy is a copy of the store without the target.
  const seniors = askSeniorsAdvice(root, [target]);
  const remedy = seniors ?? reason`nobody does; ${COPY_WITHOUT}`;
  // `assertOutranks` throws with its own words. It judges this node's key, which is the signer with this obstacle.
  if (obstacle === "outranks-this-node") assertOutranks(root, target, remedy);
  assert(obstacle !== "outranks-this-node", "without a phrase, this node signs a revocation itself");

  const outranked = (text: Reason): Reason => coded("outranked", { member: name }, text);
  const isOwner = root.roster.can(root.author, "own");
  const addOwner = isOwner ? reason`you can still ${advice("add-owner", "add an owner")}; ` : "";
  const textByObstacle: Record<Exclude<Obstacle, "outranks-this-node">, Reason> = {
    "is-earlier-phrase": outranked(
      reason`only ${EARLIER_PHRASE} can give up its role, which it keeps if it is lost: ${seniors ?? reason`${addOwner}${COPY_WITHOUT}`}`,
    ),
    "needs-earlier-phrase": outranked(
      reason`${name} is older than your present phrase: run this again with ${EARLIER_PHRASE} if you find it; otherwise, ${seniors ?? COPY_WITHOUT}`,
    ),
    "outranks-given-phrase": outranked(reason`the recovery phrase does not outrank ${name}: ${remedy}`),
    "is-own-phrase": phraseNeeded("this also changes the role of your recovery key"),
    "needs-phrase": phraseNeeded(`this node does not outrank ${name}, but its recovery phrase does`),
    "is-older-own-device": outranked(
      reason`${name} is older than this node: ${seniors ?? reason`only that device can give up its role; ${COPY_WITHOUT}`}`,
    ),
  };
  throw new LatticeError("permission-denied", textByObstacle[obstacle]);
}

function phraseNeeded(why: string): Reason {
  return coded("phrase-needed", {}, reason`${why}: ${advice("give-phrase", "give the phrase")}`);
}
