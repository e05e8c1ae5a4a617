/**
 * Finds and enters the accounts that a person has moved out of, so that a deletion can destroy them too (accounts.md).
 * Otherwise an old phrase or passkey would still open the private rows from before the move.
 *
 * Each move leaves a note with the former phrase's key and a link to its account; see `linkFormerAccount`. A thief can
 * write such a note too, with a link to a team. So a link counts only if its genesis is that of the noted phrase.
 */
import type { Store } from "@lattice/kernel";
import {
  advice,
  bytesKey,
  coded,
  decodeIntention,
  equalBytes,
  LatticeError,
  reason,
  type Intention,
  type PubKey,
  type Reason,
} from "@lattice/model";
import { decodeStoreLink, encodeStoreLink } from "@lattice/systemstore";
import { ACCOUNT_LINKS_MAX, ACCOUNT_TEAMS_MAX } from "../../../../limits.ts";
import type { Link } from "../../joining/join-method.ts";
import { startJoin } from "../../joining/joining.ts";
import { keysOfPhrase } from "../../people/phrase/phrase.ts";
import { isGenesisOfPhrase, isPhraseKeyOf } from "../account-genesis.ts";
import { isAddedByRemovedDevice, type ListedTeam } from "../account-notes.ts";
import { lastStepOf } from "../last-step.ts";
import { withFormerPhrases } from "../move/former-phrases.ts";
import type { OwnAccount } from "../own-account.ts";
import { sourcesOfTeam } from "../sources/whom-to-ask.ts";
import { allKeysRemain, type LeaveRequest } from "./leave-request.ts";

const NOT_DELETED = coded(
  "account-not-deleted",
  {},
  "an earlier account of yours may remain, because this device cannot enter it: delete it on a device that still has it, or after a recovery with its phrase or passkey",
);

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
  const outcomes = await Promise.all(formerPhraseKeys(own).map((key) => enter(own, key, request)));
  const roots = outcomes.flatMap((each) => (each.kind === "entered" ? each.root : []));
  const unmoved = roots.flatMap((root) => unmovedTeams(own, root));
  const isRefused = request.signal.aborted || (unmoved.length > 0 && request.force !== true);

  // A copy that was fetched in vain would show as a store that the account lacks.
  const needed = isRefused ? copiesBefore : [...copiesBefore, ...roots];
  for (const copy of formerAccountCopies(own))
    if (!needed.some(({ genesisHash }) => equalBytes(genesisHash, copy.genesisHash)))
      await own.removeCopy(copy);
  request.signal.throwIfAborted();
  if (isRefused) throw teamHasNotMoved(unmoved[0]!);

  const unreached = outcomes.some(({ kind }) => kind === "out-of-reach") ? [NOT_DELETED] : [];
  return { roots, warnings: [...unmoved.map(allKeysRemain), ...unreached] };
}

/** The open copies of former accounts on this device. */
export function formerAccountCopies(own: OwnAccount): Store[] {
  return formerPhraseKeys(own).flatMap((phraseKey) => copyOf(own, phraseKey) ?? []);
}

function copyOf(own: OwnAccount, phraseKey: Uint8Array): Store | undefined {
  return own.ports.catalog.open().find((each) => !each.parent && isPhraseKeyOf(each, phraseKey));
}

/** A person who has moved back has the present phrase among the former ones. The limit is for a thief's flood. */
function formerPhraseKeys(own: OwnAccount): Uint8Array[] {
  const keys = own.notes.formerPhrases.map(({ phraseKey }) => phraseKey);
  const distinct = new Map(keys.map((key) => [bytesKey(key), key]));
  return [...distinct.values()]
    .filter((key) => !isPhraseKeyOf(own.rootOrThrow(), key))
    .slice(0, ACCOUNT_TEAMS_MAX);
}

async function enter(own: OwnAccount, phraseKey: Uint8Array, request: LeaveRequest): Promise<Outcome> {
  const copy = copyOf(own, phraseKey);
  if (copy !== undefined && mayDestroy(own, copy)) {
    // Another device may have listed further teams. If the sync fails, so does the delivery of the destruction.
    await own.ports.custody.catchUp(copy, request.signal);
    return { kind: "entered", root: copy };
  }

  const phrases = request.phrase === undefined ? [] : withFormerPhrases(own.notes, request.phrase);
  const links = notedLinks(own, phraseKey);
  const hasMoved = (peer: PubKey): boolean => own.devices.some((each) => equalBytes(each, peer));
  const isEmpty = ({ members }: Link): boolean => members.every(({ peer }) => hasMoved(peer));
  if (links.length > 0 && links.every(isEmpty)) return { kind: "gone" };

  for (const link of links.length > 0 ? links : derivedLinks(own, phraseKey, phrases)) {
    const token = encodeStoreLink({ ...link, members: sourcesOfTeam(own, link) });
    // The last attempt needs no phrase, because a device that has moved is still a member of its former account.
    for (const phrase of [...phrases, undefined]) {
      try {
        const choices = { phrase, sparesDevices: true, signal: request.signal };
        const { entry } = await lastStepOf(startJoin(token, choices, own.ports));
        if (own.ports.lifecycle.isDestroyed(entry!)) return { kind: "gone" };
        if (mayDestroy(own, entry!.store!)) return { kind: "entered", root: entry!.store! };
      } catch {
        // The next phrase or link may work, and the caller warns if none does.
      }
    }
  }
  return { kind: "out-of-reach" };
}

function mayDestroy(own: OwnAccount, root: Store): boolean {
  return own.isActive(root) && root.roster.can(root.author, "own") && !root.gate.check("system-write");
}

/** The latest come first. */
function notedLinks(own: OwnAccount, phraseKey: Uint8Array): Link[] {
  return own.notes.formerPhrases
    .filter((note) => equalBytes(note.phraseKey, phraseKey))
    .flatMap(({ link = "" }) => genuineLink(link, phraseKey) ?? [])
    .toReversed()
    .slice(0, ACCOUNT_LINKS_MAX);
}

function genuineLink(text: string, phraseKey: Uint8Array): Link | undefined {
  try {
    const link = decodeStoreLink(text);
    if (link === undefined) return undefined;
    // `decodeStoreLink` has verified the genesis.
    const genesis = decodeIntention(link.genesis.body) as Intention;
    return isGenesisOfPhrase(genesis, phraseKey) ? link : undefined;
  } catch {
    // Only a thief writes a damaged link.
    return undefined;
  }
}

/** A move by release 0.5 has noted no link. The former words give the genesis, and the present keepers may have it. */
function derivedLinks(own: OwnAccount, phraseKey: Uint8Array, phrases: readonly string[]): Link[] {
  const words = phrases.find((each) => equalBytes(keysOfPhrase(each).publicKey, phraseKey));
  if (words === undefined) return [];
  const { hash, body, signature } = own.genesisOf(words);
  return [{ genesisHash: hash, genesis: { body, signature: signature! }, members: [] }];
}

/** The teams that only a former account lists, except those that this device knows to have ended. */
function unmovedTeams(own: OwnAccount, former: Store): ListedTeam[] {
  return [...own.notesOf(former).teams.values()].filter((team) => {
    const copy = own.storeOf(team.genesisHash);
    const hasEnded = team.isGone || (copy !== undefined && !own.isActive(copy));
    return !hasEnded && !isAddedByRemovedDevice(team) && own.listed(team) === undefined;
  });
}

function teamHasNotMoved({ name: team }: ListedTeam): LatticeError {
  const text = reason`only your earlier account lists "${team}", so you would stay in it: leave it on a device that has it, or ${advice("force", "force it")}`;
  return new LatticeError("failed-precondition", coded("team-not-moved", { team }, text));
}
