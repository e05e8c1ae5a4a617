/**
 * The account's part in a sign-out. Driver of `sign-out-rules.ts`.
 *
 * It has two steps: the checks, and the *step down*, in which this device gives up its own role in the account and each
 * team. The person stays in all teams, and can come back with the phrase. The caller runs its own checks between the
 * two, and deletes the copies afterwards. A forced sign-out skips this file, which is why its refusals advise `force`.
 */
import type { Store } from "@lattice/kernel";
import { advice, coded, LatticeError, reason, type Reason } from "@lattice/model";
import { teamName } from "../../../../stores/store-name.ts";
import type { AccountParts } from "../account-parts.ts";
import { confirmedGaps } from "../confirmed-gaps.ts";
import { MOVE_UNFINISHED } from "../move/move-findings.ts";
import type { OwnAccount } from "../own-account.ts";
import { PHRASE_IN_BOUND_PASSKEY } from "../phrase-errors.ts";
import { strandedData } from "../teams/stranded-data.ts";
import { listedCopies } from "../teams/team-copies.ts";
import { judgeSignOut, type SignOutFacts, type SignOutRefusal } from "./sign-out-rules.ts";
import { teamFacts } from "./team-facts.ts";
import { hasUnsentRows, UNSENT_ROWS } from "./unsent-data.ts";

const FORCE = advice("force", "force it");

/** Throws unless the phrase and a keeper bring back all that this device has of the account. It changes nothing. */
export async function assertMaySignOut(
  parts: AccountParts,
  signal: AbortSignal,
  phrase: string | undefined,
): Promise<void> {
  const refusal = judgeSignOut(await signOutFacts(parts, signal, phrase));
  if (refusal !== undefined) throw errorOf(refusal);
}

async function signOutFacts(
  parts: AccountParts,
  signal: AbortSignal,
  phrase: string | undefined,
): Promise<SignOutFacts> {
  const { own } = parts;
  const account = own.isMoving ? "moving" : stateOf(own);
  if (account === "ended") return { account, hasUnsentRows: await hasUnsentRows(own) };
  // An unused account has nothing to lose, a leaving one has passed these checks before, and a moving one is refused.
  if (account !== "active") return { account };

  if (phrase !== undefined) own.phrase.assert(phrase);
  // A *bound* passkey has no backup, so a phrase that was read from it may be lost with this device.
  const source = own.phrase.mayBeFromBoundPasskey ? "from-bound-passkey" : "proven";
  // A *gap* is something that a recovery would not bring back. Finding them syncs, so the teams are read afterwards.
  const gaps = await confirmedGaps(parts, signal);
  return {
    account,
    givenPhrase: phrase === undefined ? "none" : source,
    isPhraseInPasskey: own.phrase.evidence === "synced-passkey",
    gaps,
    teams: listedCopies(own).map((root) => ({ ...teamFacts(own, root.genesisHash), name: teamName(root) })),
  };
}

/** Leaves the teams and the account with this device alone, and waits briefly for confirmations. Never rejects. */
export async function stepDown(own: OwnAccount): Promise<void> {
  if (stateOf(own) !== "active") return;
  // `leave` refuses if this is the only device of a team's only owner. The device then stays listed, which is harmless
  // because its key is about to be deleted. The same holds for any other failure.
  await Promise.allSettled(
    [...own.teams(), own.rootOrThrow()].map((root) => own.ports.departures.leave(root)),
  );
}

/**
 * Whether the person has left a team, and this device has passed on all that its copy has. The caller then deletes the
 * copy without the members' confirmation, which a former member would never get.
 */
export async function isGivenUp(own: OwnAccount, root: Store): Promise<boolean> {
  if (own.listed(root)?.isGone !== true || !own.ports.departures.isOutside(root)) return false;
  return (await strandedData(own, root)).length === 0;
}

function stateOf(own: OwnAccount): "unused" | "active" | "leaving" | "ended" {
  if (own.isUnused) return "unused";
  const root = own.rootOrThrow();
  if (own.whyEnded !== undefined) return "ended";
  if (own.isActive(root)) return "active";
  return own.ports.departures.stateOf(root)?.kind === "leaving" ? "leaving" : "ended";
}

function errorOf(refusal: SignOutRefusal): LatticeError {
  switch (refusal.kind) {
    case "moving":
      return notSaved(MOVE_UNFINISHED);
    case "gap":
      return notSaved(refusal.why);
    case "bound-passkey":
      return notSaved(PHRASE_IN_BOUND_PASSKEY);
    case "unsent-rows":
      return new LatticeError("failed-precondition", UNSENT_ROWS);
    case "phrase-needed": {
      const text = reason`the phrase may be only in a passkey, which may have been deleted: ${advice("give-phrase", "give the phrase")} from that passkey or from your copy, ${advice("check-phrase", "confirm your copy")}, or ${FORCE}`;
      return new LatticeError("permission-denied", coded("phrase-needed", {}, text));
    }
    case "out-of-team": {
      const { team } = refusal;
      const text = reason`this device is out of "${team}", and its copy would be lost: ${advice("leave-team", "leave it", team)} first, or ${FORCE}`;
      return new LatticeError("failed-precondition", coded("team-ended", { team }, text));
    }
  }
}

function notSaved(why: Reason): LatticeError {
  const text = reason`the phrase may not bring everything back, because ${why}; or ${FORCE}`;
  return new LatticeError("failed-precondition", text);
}
