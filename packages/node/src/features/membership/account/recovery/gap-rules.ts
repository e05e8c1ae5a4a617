/**
 * Decides what the recovery phrase and a keeper would not bring back after the loss of every device (accounts.md). Each
 * such thing is a *gap*. Core; `recoveryGaps` gathers the facts.
 *
 * A team has no gap if a new device could enter it with the phrase, and a keeper has confirmed all of it. The same
 * holds for the account's own root store, which lists the teams.
 */
import { advice, coded, codeIn, reason, type Hash, type Reason } from "@lattice/model";
import type { ProblemCode } from "@lattice/model/errors";

export type GapKind =
  /** The user may not have the phrase. */
  | "phrase"
  /** The account has ended or is not open, or this device is still moving into it. */
  | "account"
  /** The account does not list a store of this device, so a recovery would not find it. */
  | "unlisted"
  /** The phrase has no key in an encrypted store, or another device has added a newer phrase to a team. */
  | "uncovered"
  /** The account or a team has no room for a new device. */
  | "blocked"
  /**
   * Only a backup brings back a team's data. Either the team is not encrypted and lacks the phrase, or its checkpoint
   * is cut; see `Obstacles`.
   */
  | "backup-only"
  /**
   * No keeper has confirmed all of the account or a team. Or this device has yet to share the key of a *circle*, a part
   * of a team with keys of its own.
   */
  | "unkept"
  /** A recovery at one of the account's keepers would not find the other keepers. */
  | "uninformed"
  /** This device is out of a team, or leaving it, and has writes or files that no member has confirmed. */
  | "stranded"
  /** A team is not on this device. So the device cannot judge the team, and has nothing of it to lose. */
  | "missing";

export interface Gap {
  readonly kind: GapKind;
  /** The genesis hash of the team. Undefined if the gap concerns the account itself. */
  readonly team?: Hash;
  /** Says what is wrong, and what to do. */
  readonly reason: Reason;
  /** Whether a connected keeper only needs more time to close the gap. */
  readonly isClosing?: boolean;
}

export interface Team {
  readonly genesisHash: Hash;
  readonly name: string;
  readonly isEncrypted: boolean;
  /** Set if the phrase has no recovery key in the team. */
  readonly whyUncovered?: Reason | undefined;
}

/** What else can keep a new device out of a team that the account lists. */
export interface Obstacles {
  /** Set if another device has added a phrase to the team that this account does not know. */
  readonly newerPhrase?: Reason | undefined;
  /** Set if the person has as many devices in the team as it allows. */
  readonly noRoom?: Reason | undefined;
  /**
   * Set if the team's *checkpoint*, a snapshot that replaces old writes, is *cut*: the removal of its author has undone
   * it.
   */
  readonly cutCheckpoint?: Reason | undefined;
}

/** What is known about a root store that no keeper has confirmed. */
export interface Unkept {
  /** Why no keeper has it. Undefined if no keeper has answered, or if a keeper only needs more time. */
  readonly cause?: Reason | undefined;
  /** Whether this node is syncing the store with a keeper now. */
  readonly isKeeperConnected: boolean;
}

/** What this node knows about one keeper of the account. */
export interface KeeperFacts {
  /** It holds a team of the account, or has a token for the account itself. Otherwise it deletes the account. */
  readonly isWanted: boolean;
  /** It has given no sign for `HOLDER_SILENT_DAYS`. */
  readonly isSilent: boolean;
  /** It has confirmed a copy of the account, and is not known to have lost it. */
  readonly hasAccount: boolean;
  /** This node is syncing the account with it now. */
  readonly isConnected: boolean;
  /** No connected keeper is refusing the account's writes, as for lack of room. */
  readonly hasRoom: boolean;
  /** It has confirmed the ops that add the account's other keepers. */
  readonly knowsOtherKeepers: boolean;
}

/** The gaps of a team that this device has, but the account does not list. */
export function unlistedGaps(team: Team): Gap[] {
  const text = reason`"${team.name}" is not in the account: ${advice("save-account", "save the account")}`;
  const why = coded("team-not-in-account", { team: team.name }, text);
  return [{ kind: "unlisted", team: team.genesisHash, reason: why }, ...entryGaps(team, {})];
}

/** Returns the first thing that would keep a new device out of the team, whatever its keepers have. */
export function entryGaps(team: Team, { newerPhrase, noRoom, cutCheckpoint }: Obstacles): Gap[] {
  const { genesisHash, name, isEncrypted, whyUncovered } = team;
  const gap = (kind: GapKind, why: Reason): Gap[] => [{ kind, team: genesisHash, reason: why }];
  // A copy of a store that is not encrypted can be read without the phrase.
  if (whyUncovered) return gap(isEncrypted ? "uncovered" : "backup-only", reason`${name}: ${whyUncovered}`);
  // If the user has made the newer phrase, they have lost the phrase of this account.
  if (newerPhrase) return gap("uncovered", newerPhrase);
  if (noRoom) return gap("blocked", reason`${name}: ${noRoom}`);
  // A new device accepts a cut checkpoint only from a backup, and would otherwise lack the writes before it.
  return cutCheckpoint ? gap("backup-only", reason`${name}: ${cutCheckpoint}`) : [];
}

/** The gap of a team that no keeper has confirmed, or without `team`, that of the account's own root. */
export function unkeptGap({ cause, isKeeperConnected }: Unkept, team?: Team): Gap {
  const isClosing = cause === undefined && isKeeperConnected;
  const text = cause ?? unconfirmed(team ? `"${team.name}"` : "the account", { isClosing });
  if (team === undefined)
    return { kind: "unkept", reason: coded("account-not-kept", causeIn(cause), text), isClosing };
  const why = coded("team-not-kept", { team: team.name, ...causeIn(cause) }, text);
  return { kind: "unkept", team: team.genesisHash, reason: why, isClosing };
}

/** Whether another check may find that the keepers have everything. */
export function needsOnlyTime(gaps: readonly Gap[]): boolean {
  const unkept = gaps.filter(({ kind }) => kind === "unkept");
  return unkept.length > 0 && unkept.every(({ isClosing }) => isClosing === true);
}

/** Whether a recovery at this keeper would silently bring back an old state, because it leads to no newer keeper. */
export function isUninformed(keeper: KeeperFacts): boolean {
  // A keeper that is unwanted or silent may never return, so the account does not wait for it.
  if (!keeper.isWanted || keeper.isSilent) return false;
  // A keeper without the account refuses a recovery, and so misleads nobody.
  if (!keeper.hasAccount) return false;
  // A connected keeper with room is about to receive the ops that add the other keepers.
  const hearsAtOnce = keeper.isConnected && keeper.hasRoom;
  return !hearsAtOnce && !keeper.knowsOtherKeepers;
}

/**
 * The gap's problem code replaces the code of its cause, so the gap's data names the cause. An app can then write its
 * own text for it. A cause that has a gap's code itself would add nothing.
 */
function causeIn(why: Reason | undefined): { cause?: ProblemCode } {
  const cause = why && codeIn(why)?.code;
  return cause && cause !== "team-not-kept" && cause !== "account-not-kept" ? { cause } : {};
}

/** A keeper that does not answer may have confirmed everything earlier, so the text does not deny that. */
function unconfirmed(what: string, { isClosing }: { readonly isClosing: boolean }): Reason {
  const retry = advice("retry", "try again");
  return isClosing
    ? reason`a keeper is online, but has not confirmed all of ${what} yet: ${retry} in a moment`
    : reason`no keeper of ${what} answers now: ${retry} when one is online`;
}
