/**
 * The account's part in a sign-out: its checks, and the step down that takes this device off the lists of members. The
 * person stays in all teams, and can come back with the phrase. The caller runs its own checks between the two, and
 * deletes the copies afterwards. A forced sign-out skips this file, which is why its refusals advise `force`.
 *
 * What happens depends on the state of the account:
 *
 *   unused   The account has nothing yet, so there is nothing to check.
 *   active   All must be saved. The device then leaves the teams and the account.
 *   leaving  An earlier attempt has done that, and `Departures` finishes it in the background.
 *   ended    The account is deleted, or has removed this device. Its private rows must have been sent.
 */
import type { Store } from "@lattice/kernel";
import { advice, coded, LatticeError, reason, type Reason } from "@lattice/model";
import { teamName } from "../../../../stores/store-name.ts";
import type { AccountParts } from "../account-parts.ts";
import { confirmedGaps } from "../confirmed-gaps.ts";
import { MOVE_UNFINISHED } from "../move/move-findings.ts";
import type { OwnAccount } from "../own-account.ts";
import { PHRASE_IN_BOUND_PASSKEY } from "../phrase-errors.ts";
import type { Gap } from "../recovery-gaps.ts";
import { usableCopyOf } from "../teams/team-copies.ts";
import { strandedData } from "../teams/stranded-data.ts";
import { assertPrivateRowsSent } from "./assert-passed-on.ts";

type AccountState = { kind: "unused" } | { kind: "active" | "leaving" | "ended"; root: Store };

/** Throws unless the phrase and a keeper bring back all that this device has of the account. It changes nothing. */
export async function assertMaySignOut(
  parts: AccountParts,
  signal: AbortSignal,
  phrase: string | undefined,
): Promise<void> {
  const { own } = parts;
  // The state is that of the new account, and says nothing about the rows that are still in the old one.
  if (own.isMoving) throw notSaved(MOVE_UNFINISHED);
  const state = stateOf(own);
  if (state.kind === "ended") await assertPrivateRowsSent(own, state.root);
  if (state.kind !== "active") return;

  if (phrase !== undefined) own.phrase.assert(phrase);
  const hasShownPhrase = phrase !== undefined && !own.phrase.mayBeFromBoundPasskey;
  // This device has nothing to lose of a team that it lacks, and a user who has just shown the phrase has it.
  // The copies of former teams have their own checks.
  const matters = ({ kind }: Gap): boolean =>
    kind !== "missing" && kind !== "stranded" && !(kind === "phrase" && hasShownPhrase);
  const gap = (await confirmedGaps(parts, signal)).find(matters);
  if (gap !== undefined) throw notSaved(gap.reason);
  assertNoTeamHasRemovedDevice(own);

  // The user may have deleted a synced passkey since this device last read it, and one without a backup says nothing
  // about that. This check comes last, so that nobody is asked for a passkey and then refused.
  if (own.phrase.evidence === "synced-passkey" && !hasShownPhrase)
    throw phrase === undefined ? needsPasskeyOrWords() : notSaved(PHRASE_IN_BOUND_PASSKEY);
}

/** Leaves the teams and the account with this device alone, and waits briefly for confirmations. Never rejects. */
export async function stepDown(own: OwnAccount): Promise<void> {
  const state = stateOf(own);
  if (state.kind !== "active") return;
  // `leave` refuses if this is the only device of a team's only owner. The device then stays listed, which is harmless
  // because its key is about to be deleted. The same holds for any other failure.
  await Promise.allSettled([...own.teams(), state.root].map((root) => own.ports.departures.leave(root)));
}

/** Whether the person has left a team, and this device's copy has nothing that it has not passed on. */
export async function isGivenUp(own: OwnAccount, root: Store): Promise<boolean> {
  if (own.listed(root)?.isGone !== true || !own.ports.departures.isOutside(root)) return false;
  return (await strandedData(own, root)).length === 0;
}

function stateOf(own: OwnAccount): AccountState {
  if (own.isUnused) return { kind: "unused" };
  const root = own.rootOrThrow();
  if (own.whyEnded !== undefined) return { kind: "ended", root };
  if (own.isActive(root)) return { kind: "active", root };
  return { kind: own.ports.departures.stateOf(root)?.kind === "leaving" ? "leaving" : "ended", root };
}

function needsPasskeyOrWords(): LatticeError {
  const text = reason`the phrase may be only in a passkey, which may have been deleted: ${advice("give-phrase", "give the phrase")} from that passkey or from your copy, ${advice("check-phrase", "confirm your copy")}, or ${advice("force", "force it")}`;
  return new LatticeError("permission-denied", coded("phrase-needed", {}, text));
}

function notSaved(why: Reason): LatticeError {
  const text = reason`the phrase may not bring everything back, because ${why}; or ${advice("force", "force it")}`;
  return new LatticeError("failed-precondition", text);
}

/**
 * Throws if a team on the account's list has removed this device. If it has removed the whole person, the phrase does
 * not bring it back, and this copy may be the last one with some writes.
 */
function assertNoTeamHasRemovedDevice(own: OwnAccount): void {
  const { departures } = own.ports;
  for (const listed of own.notes.teams.values()) {
    const copy = usableCopyOf(own, listed);
    if (listed.isGone || copy === undefined || !departures.isOutside(copy)) continue;
    // The device has stepped down by itself, as in a sign-out that broke off, and others have all its writes.
    if (departures.isHandedOver(copy)) continue;
    const team = teamName(copy);
    const text = reason`this device is out of "${team}", and its copy would be lost: ${advice("leave-team", "leave it", team)} first, or ${advice("force", "force it")}`;
    throw new LatticeError("failed-precondition", coded("team-ended", { team }, text));
  }
}
