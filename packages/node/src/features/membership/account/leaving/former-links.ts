/**
 * Says where the accounts are that a person has moved out of, so that a deletion can reach them (accounts.md).
 *
 * Each move leaves a note with the former phrase's public key, its *phrase key*, and a link to its account. The link
 * names the *holders*: that account's keepers, and the devices that have not moved.
 *
 * A thief can write such a note too, with a link to a team, which a deletion would then destroy. So a link counts only
 * if its *genesis*, the store's first write, is that of the noted phrase's account.
 */
import { bytesKey, decodeIntention, equalBytes, type Intention, type PubKey } from "@lattice/model";
import { decodeStoreLink, encodeStoreLink } from "@lattice/systemstore";
import { ACCOUNT_LINKS_MAX, FORMER_ACCOUNTS_MAX } from "../../../../limits.ts";
import type { Link } from "../../joining/join-method.ts";
import { includesBytes } from "../../members/key-checks.ts";
import { keysOfPhrase } from "../../people/phrase/phrase.ts";
import { isGenesisOfPhrase, isPhraseKeyOf } from "../account-genesis.ts";
import { uncutFirst } from "../move/former-phrases.ts";
import type { OwnAccount } from "../own-account.ts";
import { sourcesOfTeam } from "../sources/whom-to-ask.ts";

interface NotedLink {
  readonly link: Link;
  readonly author: PubKey;
  /** The account has removed the author as of a time before this note, so a thief may have written it. */
  readonly isCut: boolean;
}

/**
 * Says where to look for the former account of a phrase key. Undefined if not even its genesis is known. The account is
 * *abandoned* if the links show that it has no holders.
 */
export function planSearch(
  own: OwnAccount,
  phraseKey: Uint8Array,
  phrases: readonly string[],
): { linksToTry: Set<string>; isAbandoned: boolean } | undefined {
  const noted = notedLinks(own, phraseKey);
  const isAbandoned = hasNoHolders(own, noted);
  const genesisOnly =
    noted[0] === undefined ? derivedLink(own, phraseKey, phrases) : { ...noted[0].link, members: [] };
  if (genesisOnly === undefined) return undefined;

  // `sourcesOfTeam` adds the present keepers and devices to any link. But a join tries only a few peers, so those in a
  // thief's link could crowd them out. The link without peers gives them an attempt of their own.
  const links = [...noted.slice(0, ACCOUNT_LINKS_MAX).map(({ link }) => link), genesisOnly];
  // If no link names a holder, only a present keeper may still have the account.
  const peersByAttempt = isAbandoned
    ? [sourcesOfTeam(own, genesisOnly).filter(({ isKeeper }) => isKeeper)]
    : links.map((link) => sourcesOfTeam(own, link));
  const linksToTry = peersByAttempt
    .filter((peers) => peers.length > 0)
    .map((members) => encodeStoreLink({ genesis: genesisOnly.genesis, members }));
  return { linksToTry: new Set(linksToTry), isAbandoned };
}

/**
 * The devices that were still in a former account when another moved out of it, for a warning to the user. A cut link
 * is left out, because a thief may have invented its devices.
 */
export function devicesInFormerAccounts(own: OwnAccount): PubKey[] {
  const noted = formerPhraseKeys(own)
    .slice(0, FORMER_ACCOUNTS_MAX)
    .flatMap((phraseKey) => notedLinks(own, phraseKey).slice(0, ACCOUNT_LINKS_MAX));
  const members = noted.filter(({ isCut }) => !isCut).flatMap(({ link }) => link.members);
  return members.filter(({ isKeeper }) => isKeeper !== true).map(({ peer }) => peer);
}

/** The present phrase is left out. It is among the former ones if the person has moved back. */
export function formerPhraseKeys(own: OwnAccount): Uint8Array[] {
  const keys = uncutFirst(own.notes).map(({ phraseKey }) => phraseKey);
  const distinct = new Map(keys.map((key) => [bytesKey(key), key]));
  return [...distinct.values()].filter((key) => !isPhraseKeyOf(own.rootOrThrow(), key));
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
  const namesOnlyMovedDevices = ({ link }: NotedLink): boolean =>
    link.members.every(({ peer }) => includesBytes(devices, peer));
  return noted.some(isTrusted) && noted.every(namesOnlyMovedDevices);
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
