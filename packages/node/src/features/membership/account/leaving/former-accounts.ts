/**
 * Finds and enters the accounts that a person has moved out of, so that a deletion can destroy them too (accounts.md).
 * Otherwise an old phrase or passkey would still open the private rows from before the move.
 *
 * Each move leaves a note with the former phrase's public key and a link to its account; see `linkFormerAccount`. A
 * thief can write such a note too, with a link to a team. So a link counts only if its *genesis*, the store's first
 * write, is that of the noted phrase's account.
 *
 * An account's *holders* are the devices that have not moved, and its *keepers*: the servers that store it.
 */
import type { Store } from "@lattice/kernel";
import {
  bytesKey,
  coded,
  codeIn,
  decodeIntention,
  equalBytes,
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
import { isAddedByRemovedDevice } from "../account-notes.ts";
import { lastStepOf } from "../last-step.ts";
import { phrasesToJoinWith, uncutFirst } from "../move/former-phrases.ts";
import type { OwnAccount } from "../own-account.ts";
import { sourcesOfTeam } from "../sources/whom-to-ask.ts";
import { deletionError } from "./deletion-error.ts";
import { judgeFormerTeams, type FormerListing } from "./deletion-rules.ts";
import { allKeysRemain, type LeaveRequest } from "./leave-request.ts";

const NOT_DELETED = coded(
  "account-not-deleted",
  {},
  "an earlier account of yours may remain, because this device cannot enter it: delete it on a device that still has it, or after a recovery with its phrase or passkey",
);

interface NotedLink {
  readonly link: Link;
  readonly author: PubKey;
  /** The account has removed the author as of a time before this note, so a thief may have written it. */
  readonly isCut: boolean;
}

interface EntryOptions {
  /** The account's phrase and the former ones. Empty if the user has lost it. */
  readonly phrases: readonly string[];
  readonly signal: AbortSignal;
}

/** The result of the attempt to enter one former account. */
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
  const verdict = judgeFormerTeams(
    roots.flatMap((root) => listingsIn(own, root)),
    request,
  );
  const isRefused = request.signal.aborted || verdict.kind !== "go-on";

  // A copy that will not be destroyed is removed again, unless it was here before. It would show as a store that the
  // account lacks.
  const needed = isRefused ? copiesBefore : [...copiesBefore, ...roots];
  for (const copy of formerAccountCopies(own))
    if (!needed.some(({ genesisHash }) => equalBytes(genesisHash, copy.genesisHash)))
      await own.removeCopy(copy);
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

/**
 * The public keys of the former phrases. The present one is left out: it is among them if the person has moved back.
 */
function formerPhraseKeys(own: OwnAccount): Uint8Array[] {
  const keys = uncutFirst(own.notes).map(({ phraseKey }) => phraseKey);
  const distinct = new Map(keys.map((key) => [bytesKey(key), key]));
  return [...distinct.values()].filter((key) => !isPhraseKeyOf(own.rootOrThrow(), key));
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

  const noted = notedLinks(own, phraseKey);
  const isAbandoned = hasNoHolders(own, noted);
  // This link has only the genesis. `sourcesOfTeam` adds the present account's keepers and devices to any link.
  const peerless =
    noted[0] === undefined ? derivedLink(own, phraseKey, phrases) : { ...noted[0].link, members: [] };
  if (peerless === undefined) return { kind: "out-of-reach" };

  // A join tries only a few peers, so those in a thief's link could crowd out the present keepers and devices. The link
  // without peers gives those an attempt of their own.
  const links = [...noted.slice(0, ACCOUNT_LINKS_MAX).map(({ link }) => link), peerless];
  // If no link names a holder, only a present keeper may still have the account.
  const attempts = isAbandoned
    ? [sourcesOfTeam(own, peerless).filter(({ isKeeper }) => isKeeper)]
    : links.map((link) => sourcesOfTeam(own, link));
  const tokens = attempts
    .filter(({ length }) => length > 0)
    .map((members) => encodeStoreLink({ genesis: peerless.genesis, members }));
  for (const token of new Set(tokens)) {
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
  return { kind: isAbandoned ? "gone" : "out-of-reach" };
}

function mayDestroy(own: OwnAccount, root: Store): boolean {
  return own.isActive(root) && root.roster.can(root.author, "own") && !root.gate.check("system-write");
}

/**
 * The links to a former account, in the order to try. Any one author may be a thief, who can add notes but cannot erase
 * earlier ones. So the first link of each author comes before the second of any. Among equals, those with `isCut` come
 * last.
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

/**
 * Whether the links show that the account has no keeper, and that all its devices have moved. A thief could note an
 * empty link, so all links must agree, and a present device must have noted one.
 */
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
