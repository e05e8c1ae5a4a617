/**
 * Finds and enters the accounts that a person has moved out of, so that a deletion can destroy them too (accounts.md).
 * Otherwise an old phrase or passkey would still open the private rows from before the move.
 *
 * Only a member can destroy a store, and a move has deleted this device's copy. So the device joins each former account
 * again. The present account knows each by its *phrase key*, the public key of its phrase.
 */
import type { Store } from "@lattice/kernel";
import { coded, codeIn, equalBytes, reasonOf, type Reason } from "@lattice/model";
import { FORMER_ACCOUNTS_MAX } from "../../../../limits.ts";
import { startJoin } from "../../joining/joining.ts";
import { isPhraseKeyOf } from "../account-genesis.ts";
import { lastStepOf } from "../last-step.ts";
import { phrasesToJoinWith } from "../move/former-phrases.ts";
import type { OwnAccount } from "../own-account.ts";
import { removeCopy } from "../own/discard-account.ts";
import { isAddedByRemovedDevice } from "../own/notes.ts";
import { deletionError } from "./deletion-error.ts";
import { judgeFormerTeams, type FormerListing } from "./deletion-rules.ts";
import { planSearch, formerPhraseKeys } from "./former-links.ts";
import { allKeysRemain } from "./leave-problems.ts";
import type { LeaveRequest } from "./leave-request.ts";

const NOT_DELETED = coded(
  "account-not-deleted",
  {},
  "an earlier account of yours may remain, because this device cannot enter it: delete it on a device that still has it, or after a recovery with its phrase or passkey",
);

interface EntryOptions {
  /** The account's phrase and the former ones. Empty if the user has lost it. */
  readonly phrases: readonly string[];
  readonly signal: AbortSignal;
}

type Outcome =
  | { kind: "entered"; root: Store }
  /** It is destroyed already, or it has no keeper and all its devices have moved. */
  | { kind: "gone" }
  | { kind: "out-of-reach" };

/**
 * Returns the former accounts that this device can destroy now, and a warning if there are others. Without `force`, it
 * throws if one lists a team that has never moved: the person would stay in that team, and lose their link to it.
 */
export async function enterFormerAccounts(
  own: OwnAccount,
  request: LeaveRequest,
): Promise<{ roots: Store[]; warnings: Reason[] }> {
  const copiesBefore = formerAccountCopies(own);
  const phrases = request.phrase === undefined ? [] : phrasesToJoinWith(own.notes, request.phrase);
  const phraseKeys = formerPhraseKeys(own);
  // A thief can note any number of former accounts, so only the first few are tried.
  const tried = phraseKeys.slice(0, FORMER_ACCOUNTS_MAX);
  const outcomes = await Promise.all(
    tried.map((key) => enterFormerAccount(own, key, { phrases, signal: request.signal })),
  );
  const roots = outcomes.flatMap((each) => (each.kind === "entered" ? each.root : []));
  const verdict = judgeFormerTeams(
    roots.flatMap((root) => listingsIn(own, root)),
    request,
  );
  const isRefused = request.signal.aborted || verdict.kind !== "go-on";

  // A copy that will not be destroyed is removed again, unless it was here before. The status would otherwise report it
  // as a store that the account does not list.
  const copiesToKeep = isRefused ? copiesBefore : [...copiesBefore, ...roots];
  for (const copy of formerAccountCopies(own))
    if (!copiesToKeep.some(({ genesisHash }) => equalBytes(genesisHash, copy.genesisHash)))
      await removeCopy(own, copy);
  request.signal.throwIfAborted();
  if (verdict.kind !== "go-on") throw deletionError(verdict);

  const mayRemain = tried.length < phraseKeys.length || outcomes.some(({ kind }) => kind === "out-of-reach");
  const unreached = mayRemain ? [NOT_DELETED] : [];
  return { roots, warnings: [...verdict.unmoved.map(allKeysRemain), ...unreached] };
}

/** The open copies of former accounts on this device. */
export function formerAccountCopies(own: OwnAccount): Store[] {
  return formerPhraseKeys(own).flatMap((phraseKey) => copyOf(own, phraseKey) ?? []);
}

function copyOf(own: OwnAccount, phraseKey: Uint8Array): Store | undefined {
  return own.ports.catalog.open().find((each) => !each.parent && isPhraseKeyOf(each, phraseKey));
}

/** Fetches the former account of a phrase key, unless this device has it. The caller removes the copy again. */
export async function enterFormerAccount(
  own: OwnAccount,
  phraseKey: Uint8Array,
  { phrases, signal }: EntryOptions,
): Promise<Outcome> {
  const copy = copyOf(own, phraseKey);
  if (copy !== undefined && mayDestroy(own, copy)) {
    // Another device may have listed further teams. A failed sync is ignored here, because sending the destruction then
    // fails too, and reports it.
    await own.ports.custody.catchUp(copy, signal);
    return { kind: "entered", root: copy };
  }

  const search = planSearch(own, phraseKey, phrases);
  if (search === undefined) return { kind: "out-of-reach" };
  for (const token of search.linksToTry) {
    // The last attempt needs no phrase, because a device that has moved is still a member of its former account.
    for (const phrase of [...phrases, undefined]) {
      try {
        // `keepsUnusedDevices` keeps the join from removing an unused device to make room for this one.
        const choices = { phrase, keepsUnusedDevices: true, signal };
        const { entry } = await lastStepOf(startJoin(token, choices, own.ports));
        if (own.ports.lifecycle.isDestroyed(entry!)) return { kind: "gone" };
        if (mayDestroy(own, entry!.store!)) return { kind: "entered", root: entry!.store! };
      } catch (error) {
        // The next phrase or link may work, and the caller warns if none does. But no phrase helps if nobody answers.
        if (codeIn(reasonOf(error))?.code === "nobody-reachable") break;
      }
    }
  }
  // An *abandoned* account has no keeper, and all its devices have moved. So nobody is expected to have it.
  return { kind: search.isAbandoned ? "gone" : "out-of-reach" };
}

function mayDestroy(own: OwnAccount, root: Store): boolean {
  // The destruction is a system write. `check` returns a reason if this copy cannot make one now.
  return own.isActive(root) && root.roster.can(root.author, "own") && !root.gate.check("system-write");
}

function listingsIn(own: OwnAccount, former: Store): FormerListing[] {
  return [...own.notesOf(former).teams.values()].map((team) => {
    const copy = own.storeOf(team.genesisHash);
    return {
      name: team.name,
      hasEnded: team.isGone || (copy !== undefined && !own.isActive(copy)),
      isAddedByRemovedDevice: isAddedByRemovedDevice(team),
      isInPresentAccount: own.listed(team) !== undefined,
    };
  });
}
