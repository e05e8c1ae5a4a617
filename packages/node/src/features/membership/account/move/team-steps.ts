/**
 * Decides what a device does in each of its teams when it moves into another account (accounts.md). Core of
 * `transferTeam` and `mergePersons`.
 *
 * Say Ann has joined a team twice: on her laptop with one account, and on her phone with another. The team sees two
 * persons. Now the laptop moves into the phone's account. The laptop's person is the *source*, and the phone's is the
 * *target*. A *merge* takes the laptop out of the source, and adds it to the target.
 *
 * In a team, a recovery phrase signs through a *recovery key*. A key *outranks* the keys that its person has gained
 * after it, and may revoke those.
 */

export interface TeamFacts {
  /** The person that has the new account's phrase in this team. */
  readonly phraseHolder: "nobody" | "source" | "target";
  /** The user has typed the new phrase. Otherwise this device seeks its public key in the source alone. */
  readonly hasWords: boolean;
  /** The user's phrases open a recovery key of both persons, and `isMergeSafe` holds. */
  readonly mayMerge: boolean;
  /**
   * The source is in a circle that lacks the target, so after a merge this device is outside it. A *circle* is a group
   * of persons within the team, whose data only they can read.
   */
  readonly losesCircles: boolean;
  /** The user accepts the loss of those circles. */
  readonly force: boolean;
}

/** `add-phrase` gives the source a recovery key for the new phrase, and `list` adds the team to the new account. */
export type TeamStep = "add-phrase" | "merge" | "warn-of-circles" | "warn-of-two-persons" | "list";

export function teamSteps({ phraseHolder, hasWords, mayMerge, losesCircles, force }: TeamFacts): TeamStep[] {
  if (phraseHolder === "source") return ["list"];
  // `list` adds the phrase too, unless the team has removed it before, perhaps after a leak. Only a user who has typed
  // the phrase may bring it back, with `add-phrase`.
  if (phraseHolder === "nobody") return hasWords ? ["add-phrase", "list"] : ["list"];
  // Without a merge, this device stays in the source, so the new phrase must act for that person too. `list` would not
  // add it, because the target has it. A target is sought only with the typed words, so the user has given them.
  if (!mayMerge || (losesCircles && !force)) return ["warn-of-two-persons", "add-phrase", "list"];
  return losesCircles ? ["merge", "warn-of-circles", "list"] : ["merge", "list"];
}

export interface MergeFacts {
  /** The team takes changes of its members from this device now. */
  readonly mayWrite: boolean;
  /** The user's phrases open a recovery key of the source that outranks this device. */
  readonly mayRevokeDevice: boolean;
  /** The team has a revocation of this device, which has lowered its role or removed it at some time. */
  readonly hasRevocations: boolean;
  /** An admin source passes that role on, so the target then admits as an admin too. */
  readonly isEitherAdmin: boolean;
}

/** Whether a merge would work: this device would end up in the target, with a role, and out of the source. */
export function isMergeSafe({
  mayWrite,
  mayRevokeDevice,
  hasRevocations,
  isEitherAdmin,
}: MergeFacts): boolean {
  // Earlier revocations would also end the role that the target gives this device. Only an admin can undo them.
  return mayWrite && mayRevokeDevice && (!hasRevocations || isEitherAdmin);
}

/**
 *   admit       The target's recovery key admits this device.
 *   revoke      The source's recovery key revokes this device.
 *   step-down   The source's recovery key gives up its own role, because a key cannot revoke itself.
 */
export type MergeWrite = "admit" | "revoke" | "step-down";

export function mergeWrites(source: Record<"isAdmin" | "hasOtherDevices", boolean>): MergeWrite[] {
  // An admin's revocation ends the device's role in both persons. So it comes first, and the admission undoes it. A
  // non-admin's revocation ends only the role in its own person. It comes second, because only an admin could undo it.
  const writes: MergeWrite[] = source.isAdmin ? ["revoke", "admit"] : ["admit", "revoke"];
  // The source keeps its recovery key while it has other devices. That key must revoke them when they move too.
  return source.hasOtherDevices ? writes : [...writes, "step-down"];
}
