/**
 * Decides what the deletion of an account may end (accounts.md). Core.
 *
 * A deletion syncs between its checks, so each check has a function of its own. They are in the order of their use, and
 * all come before anything is ended.
 *
 * A deletion leaves each team that has other people, and destroys the person's other teams and the account.
 */
import type { Risk } from "../../../copies/custody/risk.ts";
import type { LeaveChoices } from "./leaving-rules.ts";

export type DeletionRefusal =
  | { readonly kind: "not-removed" | "unsent-rows" | "moving" }
  | { readonly kind: "stranded"; readonly risks: readonly Risk[] }
  | { readonly kind: "newer-phrase"; readonly team: string; readonly device: string }
  | { readonly kind: "team-not-moved"; readonly team: string };

export interface AccountFacts {
  /** Before the call, this device believed that it had left the account or was removed. It has synced since. */
  readonly wasOutside: boolean;
  /** It still believes that after the sync. */
  readonly isOutside: boolean;
  /** The account is deleted already. False if it is only archived. */
  readonly isDestroyed: boolean;
  /** The device is on its way from another account, whose teams may not be listed here yet. */
  readonly isMoving: boolean;
  /** Some private rows of the account, or their files, may exist only on this device. */
  readonly hasUnsentRows: boolean;
  /** The writes and files that this device has never passed on, in the teams that it is out of. */
  readonly stranded: readonly Risk[];
}

/** `end-all` deletes the account everywhere. `clean-up` only deletes the copies of one that has ended for this device. */
export function judgeAccount(
  account: AccountFacts,
  choices: LeaveChoices,
): DeletionRefusal | "end-all" | "clean-up" {
  if (account.wasOutside && !account.isDestroyed) {
    // A peer has lied about the removal, or it is undone. The user expects to clean up this device, not to end all.
    if (!account.isOutside) return { kind: "not-removed" };
    if (account.hasUnsentRows && choices.force !== true) return { kind: "unsent-rows" };
  }
  // Stranded data is checked before anything that needs a peer. Otherwise a user who forces the deletion because a peer
  // is unreachable would lose that data without having been told of it.
  const refusal = judgeStranded(account.stranded, choices);
  if (refusal !== undefined) return refusal;
  if (account.isDestroyed || account.isOutside) return "clean-up";
  return account.isMoving ? { kind: "moving" } : "end-all";
}

/** Any sync may show that a team has removed this device, so a deletion repeats this check. */
export function judgeStranded(risks: readonly Risk[], { force }: LeaveChoices): DeletionRefusal | undefined {
  return risks.length > 0 && force !== true ? { kind: "stranded", risks } : undefined;
}

export interface SyncFacts {
  /** This device has just synced the root with a member or a keeper. */
  readonly hasReachedPeer: boolean;
  /** Undefined until the keepers are asked. */
  readonly hasReachedAllKeepers?: boolean;
  /** This device has left the root, or believes that it was removed. */
  readonly isOutside: boolean;
  /** Another person has a device or a recovery phrase in the root. */
  readonly hasOtherPeople: boolean;
}

/** Whether this device knows a root's present members. An `outdated` team is neither left nor destroyed. */
export function judgeSync(
  sync: SyncFacts,
  { force }: LeaveChoices,
): "current" | "ask-all-keepers" | "outdated" | "refuse" {
  // A peer that refuses this device has answered too: the news is the removal.
  if (sync.isOutside) return "current";
  if (sync.hasReachedPeer) {
    // A root without other people would be destroyed, and any of its keepers may know of somebody who has just joined.
    if (sync.hasOtherPeople || sync.hasReachedAllKeepers === true) return "current";
    if (sync.hasReachedAllKeepers === undefined) return "ask-all-keepers";
  }
  return force === true ? "outdated" : "refuse";
}

/**
 * A *newer phrase* is one that another device has added, and that the account does not know. That device has moved to
 * another account, or is a thief's.
 */
export interface NewerPhrases {
  /** The account's own root has such a phrase. */
  readonly isInAccount: boolean;
  /** The teams that have one, each with the device that has added it. */
  readonly inTeams: readonly { readonly team: string; readonly device: string }[];
}

/**
 * This device cannot find the account of a newer phrase, so that account `may-remain`. If a team has that phrase,
 * leaving would take the team from that account too. The deletion then needs `force`.
 */
export function judgeNewerPhrases(
  { isInAccount, inTeams: [first] }: NewerPhrases,
  { force }: LeaveChoices,
): DeletionRefusal | "may-remain" | "none" {
  if (first === undefined) return isInAccount ? "may-remain" : "none";
  return force === true ? "may-remain" : { kind: "newer-phrase", ...first };
}

export type Fate = "leave" | "destroy" | "stay";

/**
 * The fate of a team whose present members this device knows. Only an owner can destroy a team, so one in which the
 * person is alone without being its owner stays.
 */
export function fateOf(team: { readonly hasOtherPeople: boolean; readonly isOwner: boolean }): Fate {
  if (team.hasOtherPeople) return "leave";
  return team.isOwner ? "destroy" : "stay";
}

/** A team on the list of an account that the person has moved out of. */
export interface FormerListing {
  readonly name: string;
  /** That list or this device's copy shows that the person is out, or that the team is destroyed. */
  readonly hasEnded: boolean;
  /** Only a device that was removed as of an earlier time has listed the team, so it may be a thief's. */
  readonly isAddedByRemovedDevice: boolean;
  /** The account that is being deleted lists the team too, or has listed it. */
  readonly isInPresentAccount: boolean;
}

/**
 * Refuses if only a former account lists a team. The deletion would not leave that team, but would destroy the person's
 * link to it. With `force`, it goes on, and returns the names of all such teams.
 */
export function judgeFormerTeams(
  listings: readonly FormerListing[],
  { force }: LeaveChoices,
): DeletionRefusal | { readonly kind: "go-on"; readonly unmoved: readonly string[] } {
  const unmoved = listings
    .filter((team) => !team.hasEnded && !team.isAddedByRemovedDevice && !team.isInPresentAccount)
    .map(({ name }) => name);
  const [team] = unmoved;
  return team === undefined || force === true ? { kind: "go-on", unmoved } : { kind: "team-not-moved", team };
}
