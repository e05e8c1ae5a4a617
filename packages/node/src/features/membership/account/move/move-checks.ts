/**
 * Decides whether a device may move into another account (accounts.md). Core; `prepareMove` gathers the facts.
 *
 * A *move* takes along only the teams and private tables that are on the device, and then deletes its copy of the old
 * account. So it is refused if it would lose something, unless the user forces it.
 */
import { advice, coded, LatticeError, reason } from "@lattice/model";

export interface MoveFacts {
  /** The old account has synced, or `maySkipSync` holds for it. */
  readonly isCurrent: boolean;
  /** This device has all files of the private tables. */
  readonly hasAllFiles: boolean;
  /** The user has given the old account's recovery phrase, or it is still on this device. */
  readonly hasOldPhrase: boolean;
  /**
   * Whether this device's teams have the new account's phrase already. `not-given`: the user has typed no phrase, but
   * opened a link to the new account. That works only if the old account was created without asking them.
   */
  readonly newPhrase: "not-given" | "in-all-teams" | "not-in-all-teams";
  /** The move only replaces the old phrase, which may be lost, so that phrase is not required. */
  readonly isRenewal: boolean;
  /** The user accepts any loss. */
  readonly force: boolean;
}

/**
 * `check-circles`: the move may go on unless it would take the user out of a *circle*, a group of persons in a team
 * whose data only they can read.
 */
export function checkMove(move: MoveFacts): "go" | "check-circles" | "may-lack-data" | "needs-old-phrase" {
  if (move.force) return "go";
  if (!move.isCurrent || !move.hasAllFiles) return "may-lack-data";
  // An account that was created without asking still has its phrase on the device. And without the new phrase, the
  // device cannot change to another person (see below), so no circle is lost.
  if (move.newPhrase === "not-given") return "go";
  // A user who has joined a team from both accounts is two persons there. With both phrases, the move takes this device
  // to the other person, which may be in fewer circles.
  if (move.hasOldPhrase) return "check-circles";
  // A key can remove only younger keys of its person. If Ann's laptop adds the new phrase to a team now, only the old
  // phrase can remove the laptop after a theft. So the move needs the old words, to save them in the new account,
  // encrypted for the new phrase.
  return move.isRenewal || move.newPhrase === "in-all-teams" ? "go" : "needs-old-phrase";
}

export type SyncFacts = Readonly<Record<"hasOtherDevices" | "hasEnded" | "hasKeeper", boolean>>;

/**
 * Whether a move goes on although an account has not synced. An account that has only ever had this device has no news.
 * One that is deleted, or has removed this device, sends none. One without a keeper may have lost its other devices, so
 * waiting could block the move for good.
 */
export function maySkipSync(account: SyncFacts): boolean {
  return !account.hasOtherDevices || account.hasEnded || !account.hasKeeper;
}

export type KeeperAnswer = "connected" | "refused" | "silent";

/**
 * The refusal for `may-lack-data`. It advises waiting for a keeper only if there is none or one is silent, because one
 * that has answered cannot help.
 */
export function mayLackData(keepers: readonly KeeperAnswer[]): LatticeError {
  const what = "this device may lack teams, private rows or files of its present account";
  const retry = advice("retry", "try again");
  const force = advice("force", "force it");
  if (keepers.length === 0 || keepers.includes("silent")) {
    const text = reason`${what}: ${retry} when its keeper or its other devices are online, or ${force}`;
    return new LatticeError("unavailable", coded("keeper-unreachable", {}, text));
  }
  const answer = keepers.includes("connected")
    ? "lacks some too"
    : "has lost it or does not know this device";
  const text = reason`${what}, and its keeper ${answer}: ${retry} when another device of yours has been online, or ${force}`;
  return new LatticeError("unavailable", coded("account-not-kept", {}, text));
}
