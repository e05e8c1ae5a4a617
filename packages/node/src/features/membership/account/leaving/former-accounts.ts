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
  codeIn,
  decodeIntention,
  equalBytes,
  LatticeError,
  reason,
  reasonOf,
  type Intention,
  type PubKey,
  type Reason,
} from "@lattice/model";
import { decodeStoreLink, encodeStoreLink } from "@lattice/systemstore";
import { ACCOUNT_LINKS_MAX, FORMER_ACCOUNTS_MAX } from "../../../../limits.ts";
import type { Link } from "../../joining/join-method.ts";
import { startJoin } from "../../joining/joining.ts";
import { includesBytes } from "../../members/key-checks.ts";
import { keysOfPhrase } from "../../people/phrase/phrase.ts";
import { isGenesisOfPhrase, isPhraseKeyOf } from "../account-genesis.ts";
import { isAddedByRemovedDevice, type ListedTeam } from "../account-notes.ts";
import { lastStepOf } from "../last-step.ts";
import { phrasesToJoinWith, uncutFirst } from "../move/former-phrases.ts";
import type { OwnAccount } from "../own-account.ts";
import { sourcesOfTeam } from "../sources/whom-to-ask.ts";
import { allKeysRemain, type LeaveRequest } from "./leave-request.ts";

const NOT_DELETED = coded(
  "account-not-deleted",
  {},
  "an earlier account of yours may remain, because this device cannot enter it: delete it on a device that still has it, or after a recovery with its phrase or passkey",
);

interface NotedLink {
  readonly link: Link;
  readonly author: PubKey;
  readonly isCut: boolean;
}

interface Entering {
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
  const tried = phraseKeys.slice(0, FORMER_ACCOUNTS_MAX);
  const outcomes = await Promise.all(
    tried.map((key) => enterFormerAccount(own, key, { phrases, signal: request.signal })),
  );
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

  const mayRemain = tried.length < phraseKeys.length || outcomes.some(({ kind }) => kind === "out-of-reach");
  const unreached = mayRemain ? [NOT_DELETED] : [];
  return { roots, warnings: [...unmoved.map(allKeysRemain), ...unreached] };
}

/** The open copies of former accounts on this device. */
export function formerAccountCopies(own: OwnAccount): Store[] {
  return formerPhraseKeys(own).flatMap((phraseKey) => copyOf(own, phraseKey) ?? []);
}

/** The devices that the links name. They were still in a former account when another device moved out of it. */
export function devicesInFormerAccounts(own: OwnAccount): PubKey[] {
  const noted = formerPhraseKeys(own)
    .slice(0, FORMER_ACCOUNTS_MAX)
    .flatMap((phraseKey) => notedLinks(own, phraseKey).slice(0, ACCOUNT_LINKS_MAX));
  const members = noted.filter(({ isCut }) => !isCut).flatMap(({ link }) => link.members);
  return members.filter(({ isKeeper }) => isKeeper !== true).map(({ peer }) => peer);
}

function copyOf(own: OwnAccount, phraseKey: Uint8Array): Store | undefined {
  return own.ports.catalog.open().find((each) => !each.parent && isPhraseKeyOf(each, phraseKey));
}

/** A person who has moved back has the present phrase among the former ones. */
function formerPhraseKeys(own: OwnAccount): Uint8Array[] {
  const keys = uncutFirst(own.notes).map(({ phraseKey }) => phraseKey);
  const distinct = new Map(keys.map((key) => [bytesKey(key), key]));
  return [...distinct.values()].filter((key) => !isPhraseKeyOf(own.rootOrThrow(), key));
}

/** Fetches the former account of a phrase key, unless this device has it. The caller removes the copy again. */
export async function enterFormerAccount(
  own: OwnAccount,
  phraseKey: Uint8Array,
  { phrases, signal }: Entering,
): Promise<Outcome> {
  const copy = copyOf(own, phraseKey);
  if (copy !== undefined && mayDestroy(own, copy)) {
    // Another device may have listed further teams. If the sync fails, so does the delivery of the destruction.
    await own.ports.custody.catchUp(copy, signal);
    return { kind: "entered", root: copy };
  }

  const noted = notedLinks(own, phraseKey);
  const isAbandoned = hasNoHolders(own, noted);
  const bare =
    noted[0] === undefined ? derivedLink(own, phraseKey, phrases) : { ...noted[0].link, members: [] };
  if (bare === undefined) return { kind: "out-of-reach" };

  // A link takes only a few peers, so a thief's could crowd out the present keepers and devices. They get their own try.
  const links = [...noted.slice(0, ACCOUNT_LINKS_MAX).map(({ link }) => link), bare];
  const attempts = isAbandoned
    ? [sourcesOfTeam(own, bare).filter(({ isKeeper }) => isKeeper)]
    : links.map((link) => sourcesOfTeam(own, link));
  const tokens = attempts
    .filter(({ length }) => length > 0)
    .map((members) => encodeStoreLink({ genesis: bare.genesis, members }));
  for (const token of new Set(tokens)) {
    // The last attempt needs no phrase, because a device that has moved is still a member of its former account.
    for (const phrase of [...phrases, undefined]) {
      try {
        const choices = { phrase, sparesDevices: true, signal };
        const { entry } = await lastStepOf(startJoin(token, choices, own.ports));
        if (own.ports.lifecycle.isDestroyed(entry!)) return { kind: "gone" };
        if (mayDestroy(own, entry!.store!)) return { kind: "entered", root: entry!.store! };
      } catch (error) {
        // The next phrase or link may work, and the caller warns if none does. But no phrase helps if nobody answers.
        if (codeIn(reasonOf(error))?.code === "nobody-reachable") break;
      }
    }
  }
  return { kind: isAbandoned ? "gone" : "out-of-reach" };
}

function mayDestroy(own: OwnAccount, root: Store): boolean {
  return own.isActive(root) && root.roster.can(root.author, "own") && !root.gate.check("system-write");
}

/**
 * Any one author may be a thief, who can add notes but cannot erase earlier ones. So the first link of each author
 * comes before the second of any, and uncut ones before cut ones.
 */
function notedLinks(own: OwnAccount, phraseKey: Uint8Array): NotedLink[] {
  const noted = own.notes.formerPhrases
    .filter((note) => equalBytes(note.phraseKey, phraseKey))
    .flatMap(({ link: text = "", author, isCut }) => {
      const link = genuineLink(text, phraseKey);
      return link === undefined ? [] : { link, author, isCut };
    });
  const byAuthor = Map.groupBy(noted, ({ author }) => bytesKey(author));
  return [...byAuthor.values()]
    .flatMap((ofAuthor) => ofAuthor.map((each, index) => ({ ...each, index })))
    .sort((a, b) => a.index - b.index || Number(a.isCut) - Number(b.isCut));
}

/** Whether the links show that the account has no keeper, and that all its devices have moved. A thief's cannot. */
function hasNoHolders({ devices }: OwnAccount, noted: readonly NotedLink[]): boolean {
  const isTrusted = ({ author, isCut }: NotedLink): boolean => !isCut && includesBytes(devices, author);
  const isEmpty = ({ link }: NotedLink): boolean =>
    link.members.every(({ peer }) => includesBytes(devices, peer));
  return noted.some(isTrusted) && noted.every(isEmpty);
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
function derivedLink(own: OwnAccount, phraseKey: Uint8Array, phrases: readonly string[]): Link | undefined {
  const words = phrases.find((each) => equalBytes(keysOfPhrase(each).publicKey, phraseKey));
  if (words === undefined) return undefined;
  const { hash, body, signature } = own.genesisOf(words);
  return { genesisHash: hash, genesis: { body, signature: signature! }, members: [] };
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
