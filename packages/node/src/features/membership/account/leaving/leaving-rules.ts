/**
 * Decides how a person leaves one team with all their devices and phrases (accounts.md). Core.
 *
 * Only a member can remove keys, so leaving starts from this device's *place* in the team:
 *
 *   missing   The account lists the team, but this device lacks it. The device first enters it with the phrase.
 *   member    The device removes the person's other keys, and then itself.
 *   shut-out  The device was removed or has left, but the team is still listed, and shows a phrase of the person.
 *   out       Any other device that is not a member or is leaving, as when the team has ended. It removes nothing.
 *
 * A key *outranks* the younger keys of its person, and can remove only those. The recovery phrase is usually the
 * oldest.
 */

export interface LeaveChoices {
  /** Goes ahead even if a team is unreachable, or if some writes or files may be lost. */
  readonly force?: boolean | undefined;
  /** The phrase is lost, so this device removes only the keys that it outranks. */
  readonly withoutPhrase?: boolean | undefined;
}

export interface TeamFacts {
  /** What the account's list says. A team is *gone* once the person has left or destroyed it. */
  readonly listing: "present" | "gone" | "none";
  /** This device has a copy that has admitted it, and that it can decrypt. */
  readonly hasUsableCopy: boolean;
  /** The device is a member that is not leaving, and the team is not destroyed. */
  readonly isActive: boolean;
  /** The device has left the team, or believes that it was removed. */
  readonly isOutside: boolean;
  /** The device has begun to leave by itself, and members have confirmed that they hold all its writes. */
  readonly isHandedOver: boolean;
  /** The copy shows that the person still has a recovery phrase in the team. */
  readonly hasRecoveryKey: boolean;
  /** The person's keys, except this device. The account does not have the words of a `lost-phrase`. */
  readonly otherKeys: readonly ("device" | "phrase" | "lost-phrase")[];
}

export function isMissing({ listing, hasUsableCopy }: TeamFacts): boolean {
  return listing === "present" && !hasUsableCopy;
}

/** The place that a copy shows, even one that is not usable. */
export function placeInCopy(team: TeamFacts): "member" | "shut-out" | "out" {
  if (team.isActive) return "member";
  // As far as this copy knows, only this device has gone. The person's other keys may still be in the team.
  return team.isOutside && team.listing === "present" && team.hasRecoveryKey ? "shut-out" : "out";
}

export interface EntryFacts {
  /**
   * Why the attempt to enter the team has failed. Undefined if it has worked, or if there was none for lack of the
   * phrase.
   */
  readonly failure: "former-member" | "other" | undefined;
  /** The team has answered an earlier attempt that the whole person is a former member. */
  readonly wasPersonOut: boolean;
}

/** Judges a team after the attempt to enter it. With `keys-remain`, the person stays in it, and is warned. */
export function judgeEntry(
  team: TeamFacts,
  { failure, wasPersonOut }: EntryFacts,
  choices: LeaveChoices,
): "go-on" | "keys-remain" | "refuse" {
  // A shut-out device cannot remove the person's other keys. That does not matter if only lost phrases remain.
  const isBlocked = placeInCopy(team) === "shut-out" && !hasLeftAsFarAsPossible(team, choices);
  if (!isMissing(team) && !isBlocked) return "go-on";
  // A former member has no keys left to take out. A user who has lost the phrase cannot enter, and is only warned.
  if (failure === undefined) return wasPersonOut ? "go-on" : "keys-remain";
  if (failure === "former-member") return "go-on";
  return choices.force === true ? "keys-remain" : "refuse";
}

/**
 * The step in the team itself. Unless it is a refusal, the account's list changes next. `name-remaining-keys` only
 * warns of the keys that stay.
 */
export function leavingStep(
  team: TeamFacts,
  choices: LeaveChoices,
): "remove-keys" | "name-remaining-keys" | "none" | "refuse" {
  const place = placeInCopy(team);
  if (isMissing(team) || place === "out") return "none";
  if (place === "member") return "remove-keys";
  if (hasLeftAsFarAsPossible(team, choices)) return "name-remaining-keys";
  // A shut-out device cannot remove the keys that may still be in. `force` only takes the team off the list.
  return choices.force === true ? "none" : "refuse";
}

/** Whether this device has left by itself, and its person has only lost phrases left in the team. */
function hasLeftAsFarAsPossible({ isHandedOver, otherKeys }: TeamFacts, choices: LeaveChoices): boolean {
  const isLost = (key: string): boolean =>
    key === "lost-phrase" || (key === "phrase" && choices.withoutPhrase === true);
  return isHandedOver && otherKeys.every(isLost);
}

export interface RankFacts {
  /** The person's other devices do not count as further owners, because they leave too. */
  readonly isOnlyOwner: boolean;
  /** How the account's phrase ranks against this device in the team. An older key outranks a younger one. */
  readonly phrase: "older" | "younger" | "absent";
  /** The person has devices or phrases in the team besides this device. */
  readonly hasOtherKeys: boolean;
}

export interface Remover {
  /** `given-phrase` is whatever phrase the request has, if any. It need not be the account's. */
  readonly by: "account-phrase" | "given-phrase" | "device";
  /** Keys that outrank the remover stay, and only cause a warning. Otherwise they make leaving fail. */
  readonly isPartial: boolean;
}

/** Chooses the key that removes the person's other keys. A team must keep an owner, so the only one cannot leave. */
export function chooseRemover(rank: RankFacts, { withoutPhrase }: LeaveChoices): Remover | "only-owner" {
  if (rank.isOnlyOwner) return "only-owner";
  // The phrase outranks this device, but perhaps not an older one, which then stays.
  if (rank.phrase === "older") return { by: "account-phrase", isPartial: true };
  // A younger phrase can remove no key that this device cannot, so the user is not asked for it.
  if (rank.phrase === "younger" || withoutPhrase === true) return { by: "device", isPartial: true };
  // The account's phrase is not in this team, but the person may have another one there. Nothing has asked the user for
  // it yet. So a key that outranks the remover makes leaving fail, with an error that says what would remove it.
  return { by: rank.hasOtherKeys ? "given-phrase" : "device", isPartial: false };
}

export interface EndingFacts {
  /** This device has begun to leave the root, and no member has confirmed that yet. */
  readonly isLeaving: boolean;
  /** This device is the one that has destroyed the root. */
  readonly isDestroyedHere: boolean;
  /** The root has other members or keepers, and they still take this device's writes. */
  readonly hasListeners: boolean;
  /** A keeper is willing unless it has answered that it does not take the root's writes. */
  readonly hasWillingKeeper: boolean;
}

/**
 * How other nodes hear that this device has left or destroyed a root. Its copy must stay until one has. `leave-again`
 * repeats the call to leave, which syncs and waits for a confirmation.
 */
export function deliveryStep(ending: EndingFacts): "leave-again" | "tell-keepers" | "sync" | "none" {
  if (ending.isLeaving) return "leave-again";
  if (!ending.isDestroyedHere || !ending.hasListeners) return "none";
  return ending.hasWillingKeeper ? "tell-keepers" : "sync";
}
