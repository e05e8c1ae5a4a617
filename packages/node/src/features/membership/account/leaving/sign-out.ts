/**
 * Takes this device out of its account and its teams, if nothing is lost by that. The person stays in all of them, and
 * can come back with the phrase. This is the first half of an app's sign-out: the caller then deletes the copies. A
 * forced sign-out skips this file, which is why its refusals advise `force`. What happens depends on the state of the
 * account:
 *
 *   unused   The account has nothing yet, and is discarded.
 *   active   The device checks that all is saved, and leaves the teams and the account.
 *   leaving  An earlier attempt has done that, and `Departures` finishes it in the background.
 *   ended    The account is deleted, or has removed this device. Its private rows must have been sent.
 */
import type { Store } from "@lattice/kernel";
import { advice, coded, LatticeError, reason } from "@lattice/model";
import { teamName } from "../../../../stores/store-name.ts";
import type { AccountParts } from "../account-parts.ts";
import { confirmedGaps } from "../confirmed-gaps.ts";
import { hasNoData } from "../data-store.ts";
import type { OwnAccount } from "../own-account.ts";
import { usableCopyOf } from "../teams/team-copies.ts";
import { assertPhraseAtHand, doubtSettledBy } from "./assert-phrase-at-hand.ts";
import type { LeaveRequest } from "./leave-request.ts";

type AccountState = { kind: "unused" } | { kind: "active" | "leaving" | "ended"; root: Store };

/**
 * For an active account, throws unless the phrase and a keeper bring back all that this device has, and then takes the
 * device off the lists of members.
 */
export async function signOut(
  parts: AccountParts,
  signal: AbortSignal,
  phrase: string | undefined,
): Promise<void> {
  const { own } = parts;
  const state = stateOf(own);
  if (state.kind === "unused") return await own.discard();
  if (state.kind === "ended") assertPrivateRowsSent(own, state.root);
  if (state.kind === "active") await leaveAll(parts, [...own.otherRoots(), state.root], { phrase, signal });

  // The caller deletes only copies that another node has confirmed, and nobody confirms one for a former member. So the
  // copies of teams that the person has left are deleted here.
  for (const { genesisHash, isGone } of own.notes.teams.values()) {
    const copy = own.storeOf(genesisHash);
    if (copy !== undefined && isGone && own.ports.departures.isOutside(copy)) await own.removeCopy(copy);
  }
}

function stateOf(own: OwnAccount): AccountState {
  if (own.isUnused) return { kind: "unused" };
  const root = own.rootOrThrow();
  if (own.whyEnded !== undefined) return { kind: "ended", root };
  return { kind: own.ports.departures.stateOf(root) ? "leaving" : "active", root };
}

/**
 * No keeper confirms anything for a device whose account has ended, so this checks only what the device knows already.
 */
function assertPrivateRowsSent({ ports: { catalog, holdings } }: OwnAccount, root: Store): void {
  // An empty child may have unsent writes too, such as those of an upgrade, but nothing is lost with them.
  const hasUnsentRows = (child: Store): boolean => !hasNoData(child) && holdings.hasUnsentWrites(child);
  if (!catalog.below(root).some(hasUnsentRows)) return;
  const text = reason`some private rows may exist only on this device: ${advice("recover-account", "recover with the phrase")}, or ${advice("force", "force it")}`;
  throw new LatticeError("failed-precondition", coded("only-here", {}, text));
}

async function leaveAll(
  parts: AccountParts,
  roots: readonly Store[],
  { phrase, signal }: Pick<LeaveRequest, "phrase" | "signal">,
): Promise<void> {
  const { own } = parts;
  const { departures } = own.ports;
  const settledDoubt = doubtSettledBy(own, phrase);
  const gaps = await confirmedGaps(parts, signal);
  // This device has nothing to lose of a team that it lacks.
  const gap = gaps.find((each) => each.kind !== "missing" && each.reason !== settledDoubt);
  if (gap !== undefined) {
    const text = reason`the phrase would not bring everything back, because ${gap.reason}; or ${advice("force", "force it")}`;
    throw new LatticeError("failed-precondition", text);
  }
  assertNoTeamHasRemovedDevice(own);
  // This comes last, so that nobody is asked for a passkey and then refused.
  assertPhraseAtHand(own, phrase);

  // The only device of a team's only owner cannot leave, so it stays listed there. A root may also have ended during
  // the waits above.
  const leaving = roots.filter((root) => own.isActive(root) && !root.roster.isLastOwner(root.author));
  await Promise.all(leaving.map((root) => departures.leave(root, { signal })));
}

/**
 * Throws if a team on the account's list has removed this device. If it has removed the whole person, the phrase does
 * not bring it back, and this copy may be the last one with some writes.
 */
function assertNoTeamHasRemovedDevice(own: OwnAccount): void {
  for (const listed of own.notes.teams.values()) {
    const copy = usableCopyOf(own, listed);
    if (listed.isGone || copy === undefined || !own.ports.departures.isOutside(copy)) continue;
    const team = teamName(copy);
    const text = reason`this device is out of "${team}", and its copy would be lost: ${advice("leave-team", "leave it", team)} first, or ${advice("force", "force it")}`;
    throw new LatticeError("failed-precondition", coded("team-ended", { team }, text));
  }
}
