/**
 * Takes this device out of its account, if nothing is lost by that.
 *
 *   unused   The account has nothing yet, and is discarded.
 *   active   The device checks that all is saved, and leaves the teams and the account.
 *   leaving  An earlier attempt has done that, and `Departures` finishes it.
 *   ended    The account is deleted, or has removed this device. Its private rows must have been sent.
 */
import type { Store } from "@lattice/kernel";
import { advice, coded, LatticeError, reason, type Reason } from "@lattice/model";
import { teamName } from "../../../../stores/store-name.ts";
import { copyOf, PHRASE_UNSAVED, type AccountParts } from "../account-findings.ts";
import { accountStatus, isAccountKept } from "../account-status.ts";
import { hasNoData } from "../data-store.ts";
import type { OwnAccount } from "../own-account.ts";
import { removeCopy } from "./leave-team.ts";

type AccountState = { kind: "unused" } | { kind: "active" | "leaving" | "ended"; root: Store };

/** Throws unless the phrase and a keeper bring back all that this device has. Then takes the device off the lists of members. */
export async function signOut(parts: AccountParts, signal: AbortSignal): Promise<void> {
  const { own } = parts;
  const state = stateOf(own);
  if (state.kind === "unused") return await own.discard();
  if (state.kind === "ended") assertNothingPrivate(own, state.root);
  if (state.kind === "active") await leaveAll(parts, [...own.otherRoots(), state.root], signal);
  // Nobody confirms a copy for a former member, and the person has given these up.
  for (const { genesisHash, isGone } of own.notes.teams.values()) {
    const copy = own.ports.catalog.byGenesis(genesisHash)?.store;
    if (copy !== undefined && isGone && own.ports.departures.isOutside(copy)) await removeCopy(own, copy);
  }
}

function stateOf(own: OwnAccount): AccountState {
  if (own.isUnused) return { kind: "unused" };
  const root = own.open();
  if (own.ending !== undefined) return { kind: "ended", root };
  return { kind: own.ports.departures.stateOf(root) ? "leaving" : "active", root };
}

async function leaveAll(parts: AccountParts, roots: readonly Store[], signal: AbortSignal): Promise<void> {
  const { own } = parts;
  const { custody, departures } = own.ports;
  await Promise.all(roots.map((each) => custody.catchUp(each, signal).then(() => custody.refresh(each))));
  const why = await whyUnsaved(parts);
  if (why !== undefined) {
    const text = reason`the phrase would not bring everything back, because ${why}; or ${advice("force", "force it")}`;
    throw new LatticeError("failed-precondition", text);
  }
  assertNoneEnded(own);
  const leaving = roots.filter((each) => own.isActive(each) && !each.roster.isLastOwner(each.author));
  await Promise.all(leaving.map((each) => departures.leave(each, { signal })));
}

/** The phrase does not bring back a team that has removed its person, and this copy may be the last one with some writes. */
function assertNoneEnded(own: OwnAccount): void {
  for (const listed of own.notes.teams.values()) {
    const copy = copyOf(own, listed);
    if (listed.isGone || copy === undefined || !own.ports.departures.isOutside(copy)) continue;
    const team = teamName(copy);
    const text = reason`this device is out of "${team}", and its copy would be lost: ${advice("leave-team", "leave it", team)} first, or ${advice("force", "force it")}`;
    throw new LatticeError("failed-precondition", coded("team-ended", { team }, text));
  }
}

/** No keeper confirms anything for a device whose account has ended. */
function assertNothingPrivate({ ports: { catalog, holdings } }: OwnAccount, root: Store): void {
  if (!catalog.below(root).some((each) => !hasNoData(each) && holdings.hasUnsentWrites(each))) return;
  const text = reason`some private rows may exist only on this device: ${advice("recover-account", "recover with the phrase")}, or ${advice("force", "force it")}`;
  throw new LatticeError("failed-precondition", coded("only-here", {}, text));
}

async function whyUnsaved(parts: AccountParts): Promise<Reason | undefined> {
  const { own } = parts;
  const { teams, isSaved, warnings } = await accountStatus(parts);
  if (own.unsavedPhrase !== undefined) return PHRASE_UNSAVED;
  const unlisted = own.otherRoots().find((root) => own.listed(root)?.isGone !== false);
  if (unlisted !== undefined) {
    const text = reason`"${teamName(unlisted)}" is not in the account: ${advice("save-account", "save the account")}`;
    return coded("team-not-in-account", { team: teamName(unlisted) }, text);
  }
  const unconfirmed = (what: string) =>
    reason`no keeper has confirmed ${what}: ${advice("retry", "try again")} when one is online`;
  const team = teams.find((each) => each.state === "member" && !each.isSaved)?.name;
  if (team !== undefined) return coded("team-not-kept", { team }, unconfirmed(`all of "${team}"`));
  const isKept = isSaved || (teams.some(({ state }) => state === "missing") && (await isAccountKept(parts)));
  return isKept ? undefined : coded("account-not-kept", {}, warnings[0] ?? unconfirmed("the account"));
}
