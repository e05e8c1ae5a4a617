/** Takes this device out of its account, if nothing is lost by that. */
import type { Store } from "@lattice/kernel";
import { advice, coded, LatticeError, reason } from "@lattice/model";
import { teamName } from "../../../stores/store-name.ts";
import { copyOf, PHRASE_UNSAVED, type AccountParts } from "./account-findings.ts";
import { accountStatus, isAccountKept } from "./account-status.ts";
import { hasNoData } from "./data-store.ts";
import type { OwnAccount } from "./own-account.ts";
import { removeCopy } from "./partings.ts";

/** Throws unless the phrase and a keeper bring back all that this device has. Then takes the device off the lists of members. */
export async function signOut(parts: AccountParts, signal: AbortSignal): Promise<void> {
  const { own } = parts;
  const { custody, departures } = own.ports;
  if (own.isUnused) return await own.discard();
  const root = own.open();
  if (own.ending !== undefined) assertNothingPrivate(own, root);
  if (own.ending === undefined && departures.stateOf(root) === undefined) {
    const stores = [...own.otherRoots(), root];
    await Promise.all(stores.map((each) => custody.catchUp(each, signal).then(() => custody.refresh(each))));
    await assertSaved(parts);
    assertNoneEnded(own);
    const leaving = stores.filter((each) => own.isActive(each) && !each.roster.isLastOwner(each.author));
    await Promise.all(leaving.map((each) => departures.leave(each, { signal })));
  }
  // Nobody confirms a copy for a former member, and the person has given these up.
  for (const { genesisHash, isGone } of own.notes.teams.values()) {
    const copy = own.ports.catalog.byGenesis(genesisHash)?.store;
    if (copy !== undefined && isGone && departures.isOutside(copy)) await removeCopy(own, copy);
  }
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

async function assertSaved(parts: AccountParts): Promise<void> {
  const { own } = parts;
  const { teams, isSaved, warnings } = await accountStatus(parts);
  const unlisted = own.otherRoots().find((root) => own.listed(root)?.isGone !== false);
  const unsaved =
    (unlisted && teamName(unlisted)) ?? teams.find((team) => team.state === "member" && !team.isSaved)?.name;
  const isOnlyMissing = teams.some(({ state }) => state === "missing") && (await isAccountKept(parts));
  if (own.unsavedPhrase === undefined && unsaved === undefined && (isSaved || isOnlyMissing)) return;
  const why =
    own.unsavedPhrase !== undefined
      ? PHRASE_UNSAVED
      : unsaved === undefined
        ? coded(
            "account-not-kept",
            {},
            warnings[0] ?? "no keeper has confirmed the account: try again when one is online",
          )
        : unlisted === undefined
          ? coded(
              "team-not-kept",
              { team: unsaved },
              `no keeper has confirmed all of "${unsaved}": try again when one is online`,
            )
          : coded(
              "team-not-in-account",
              { team: unsaved },
              reason`"${unsaved}" is not in the account: ${advice("save-account", "save the account")}`,
            );
  throw new LatticeError(
    "failed-precondition",
    reason`the phrase would not bring everything back, because ${why}; or ${advice("force", "force it")}`,
  );
}
