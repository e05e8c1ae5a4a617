/**
 * Decides whether the user may remove a member or a device, or lower its role, and names the obstacle if they may not
 * (people.md §2). Core.
 *
 * The *actor*, which signs, is this node's key, or the recovery key that the user's phrase opens. It must *outrank*
 * each key that it revokes, each *target*. An admin or owner outranks the keys with a lower role, and those that got
 * the same role later. Within a person, an older key outranks a younger one, and the recovery key is usually the
 * oldest. So the obstacle is often that the user has not given the phrase.
 */
import { equalBytes, type PubKey } from "@lattice/model";
import { mayRemove, needsLostPhrase } from "../../people/rank/seniors.ts";
import type { RootView } from "../../people/root-view.ts";
import { includesBytes, isDevice, isSamePerson } from "../key-checks.ts";
import type { RevocationRequest } from "./revocation-plan.ts";

export type Revoking = Pick<RevocationRequest, "actor" | "targets" | "isOfDevice">;

interface Phrases {
  /**
   * Whether the user has typed a phrase. The actor does not show that: a node that outranks the phrase signs itself.
   */
  readonly hasGivenPhrase: boolean;
  /** The recovery keys of this node's person with which the user can no longer act. */
  readonly lostPhrases: readonly PubKey[];
}

export type Obstacle =
  /** The target is a recovery key of the user, and only its own words, which the user lacks, can act for it. */
  | "is-earlier-phrase"
  /** The target is a device of the user, and only a lost phrase outranks it. */
  | "needs-earlier-phrase"
  /** The user has given a phrase, but that does not outrank the target either. */
  | "outranks-given-phrase"
  /** The target is the user's recovery key, as in a change of their own role. Only the phrase can act for it. */
  | "is-own-phrase"
  /** The user's phrase outranks the target, but the user has not given it. */
  | "needs-phrase"
  /** The target is an older device of the user, and no phrase outranks it. */
  | "is-older-own-device"
  /** The target is another person's key, or this node itself. */
  | "outranks-this-node";

type RankVerdict =
  | { readonly kind: "allowed"; readonly targets: readonly PubKey[] }
  /** The remedy must be good for all targets, so this names the highest one that the actor does not outrank. */
  | { readonly kind: "refused"; readonly target: PubKey };

export function judgeRank(root: RootView, revoking: Revoking): RankVerdict {
  const { roster } = root;
  const targets = withoutFormerSeniors(root, revoking);
  const refused = targets.filter((key) => !roster.mayRevoke(revoking.actor, key));
  if (refused.length === 0) return { kind: "allowed", targets };
  return { kind: "refused", target: refused.reduce((top, key) => (roster.outranks(key, top) ? key : top)) };
}

/**
 * Skips each target that both has no role any more and is not outranked by the actor. Otherwise a device that has long
 * gone could block the removal of its person. The removal of one device needs that device, which is the first target,
 * and any other revocation needs some device. If that would be missing, none is skipped, so the revocation is refused.
 */
function withoutFormerSeniors({ system, roster }: RootView, revoking: Revoking): readonly PubKey[] {
  const { actor, targets, isOfDevice } = revoking;
  const rest = targets.filter((key) => !system.isFormerMember(key) || roster.mayRevoke(actor, key));
  const isEnough = isOfDevice === true ? rest[0] === targets[0] : rest.some((key) => isDevice(system, key));
  return isEnough ? rest : targets;
}

/** Says why `target` cannot be revoked, once `judgeRank` has refused it. `author` is this node's key. */
export function obstacleOf(
  root: RootView,
  target: PubKey,
  { hasGivenPhrase, lostPhrases }: Phrases,
): Obstacle {
  const { system, author } = root;
  const removable = { targets: [target], lostPhrases };
  if (includesBytes(system.recoveryKeysOf(author), target))
    return hasGivenPhrase || includesBytes(lostPhrases, target) ? "is-earlier-phrase" : "is-own-phrase";

  const isOwnDevice = !equalBytes(target, author) && isSamePerson(system, target, author);
  if (isOwnDevice && needsLostPhrase(root, removable)) return "needs-earlier-phrase";
  if (hasGivenPhrase) return "outranks-given-phrase";
  if (mayRemove(root, removable)) return "needs-phrase";
  return isOwnDevice ? "is-older-own-device" : "outranks-this-node";
}
