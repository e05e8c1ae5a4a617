/**
 * Says what the *notes* of an account mean together. They are its encrypted records, which list the person's teams, and
 * let the person's devices admit each other to those teams (accounts.md). Notes are only added, so a thief with a
 * stolen device cannot erase a *listing*, the note that names a team.
 *
 * A note is *cut* if its author was removed as of a time before the note. Say Ann removes her stolen phone as of
 * Monday. That cuts the thief's notes, but also her own listing from Tuesday morning. So a cut listing still leads to
 * its team, and a cut phrase key or former phrase still counts. Other cut notes have no effect, or the thief could hide
 * a team by noting that Ann has left it.
 */
import type { Store } from "@lattice/kernel";
import { bytesKey, compareBytes, type Hash, type PubKey } from "@lattice/model";
import type { account } from "@lattice/proto";
import type { StoreLink } from "@lattice/systemstore";
import { ACCOUNT_LINKS_MAX, ACCOUNT_TEAMS_MAX } from "../../../../limits.ts";
import { isPhraseKeyOf } from "../account-genesis.ts";

export type Note = account.AccountNote["note"];

/** What all notes of an account say together. */
export interface Notes {
  /** The public key of the account's recovery phrase. */
  readonly phraseKey: Uint8Array | undefined;
  /** The signatures with which devices let each other admit them to teams. Read them with `consentIn`. */
  readonly consents: ReadonlyMap<string, Uint8Array>;
  /** By the `bytesKey` of a genesis hash. */
  readonly teams: ReadonlyMap<string, ListedTeam>;
  /**
   * The `bytesKey` of each keeper that was given an access token for the account itself. Any other keeper holds the
   * account only because it holds one of the teams.
   */
  readonly ownKeepers: ReadonlySet<string>;
  /**
   * The phrases of the person's earlier accounts. Cut notes count too. A device that has moved here from such an
   * account may be stolen, and in its teams only the earlier phrase can remove it.
   */
  readonly formerPhrases: readonly FormerPhraseNote[];
}

type FormerPhraseNote = account.FormerPhrase & Pick<Listing, "author" | "isCut">;

export interface ListedTeam {
  readonly genesisHash: Hash;
  /** The team's name in the first of `listings`. */
  readonly name: string;
  /**
   * At least one, and the best first: uncut ones before cut ones, and then the latest `change` first. A listing's
   * `change` is the id of the team's latest removal or change of keepers that its link knows.
   */
  readonly listings: readonly Listing[];
  /** The person has left or destroyed the team. */
  readonly isGone: boolean;
}

/**
 * A note with a link to a team. A listing with `devices` adds the team to the account, and its author may admit those
 * devices to the team. A listing without `devices` only renews the link.
 */
interface Listing extends Omit<account.Listing, "link"> {
  readonly link: TeamLink;
  readonly author: PubKey;
  readonly isCut: boolean;
}

type TeamLink = StoreLink & { readonly genesisHash: Hash };

export interface Decrypted {
  readonly note: Note;
  /** The decoded link, if the note is a listing. */
  readonly link?: TeamLink | undefined;
}

type WrittenNote = Decrypted & Pick<Listing, "author" | "isCut">;

/** Combines the notes, which are in the order of time. */
export function foldNotes(root: Store, written: readonly WrittenNote[]): Notes {
  let phraseKey: Uint8Array | undefined;
  const formerPhrases: FormerPhraseNote[] = [];
  const consents = new Map<string, Uint8Array>();
  const ownKeepers = new Set<string>();
  for (const { note, author, isCut } of written) {
    // The genesis proves the phrase key, so its author does not matter.
    if (note.oneofKind === "phraseKey" && isPhraseKeyOf(root, note.phraseKey)) phraseKey = note.phraseKey;
    if (note.oneofKind === "formerPhrase") formerPhrases.push({ ...note.formerPhrase, author, isCut });
    if (isCut) continue;
    if (note.oneofKind === "ownKeeper") ownKeepers.add(bytesKey(note.ownKeeper));
    if (note.oneofKind === "consent")
      consents.set(consentKey(author, note.consent.device), note.consent.signature);
  }
  return { phraseKey, formerPhrases, consents, ownKeepers, teams: foldTeams(written) };
}

function foldTeams(written: readonly WrittenNote[]): Notes["teams"] {
  const listings: Listing[] = [];
  const gone = new Set<string>();
  for (const { note, link, author, isCut } of written) {
    if (note.oneofKind === "listing") {
      const listing = { ...note.listing, link: link!, author, isCut };
      listings.push(listing);
      // The notes are in the order of time, so a team that is added again is no longer gone.
      if (addsTeam(listing)) gone.delete(bytesKey(listing.link.genesisHash));
    }
    // The note `parting` says that the person has left or destroyed a team.
    if (note.oneofKind === "parting" && !isCut) gone.add(bytesKey(note.parting));
  }

  const listingsByTeam = Map.groupBy(listings, ({ link }) => bytesKey(link.genesisHash));
  // A device follows only so many teams, so that a thief's flood of listings cannot keep it busy.
  const followed = [...listingsByTeam]
    .map(([key, ofTeam]) => teamOf(ofTeam, gone.has(key)))
    .sort(compareByImportance)
    .slice(0, ACCOUNT_TEAMS_MAX);
  return new Map(followed.map((team) => [bytesKey(team.genesisHash), team]));
}

function teamOf(oldestFirst: readonly Listing[], isGone: boolean): ListedTeam {
  // The sort is stable, so the newest of equally good listings comes first.
  const listings = oldestFirst
    .toReversed()
    .sort((a, b) => Number(a.isCut) - Number(b.isCut) || compareBytes(b.change, a.change));
  const { link, name } = listings[0]!;
  return { genesisHash: link.genesisHash, name, listings, isGone };
}

/**
 * A thief can list any number of teams, so those that only removed devices have added come last. Among the others,
 * present teams come before those that the person has left.
 */
function compareByImportance(a: ListedTeam, b: ListedTeam): number {
  const isASuspect = isAddedByRemovedDevice(a);
  const isBSuspect = isAddedByRemovedDevice(b);
  if (isASuspect || isBSuspect) return Number(isASuspect) - Number(isBSuspect);
  return Number(a.isGone) - Number(b.isGone);
}

/** Whether all listings that have added the team are cut, so that it may be a thief's. */
export function isAddedByRemovedDevice({ listings }: ListedTeam): boolean {
  return !listings.some(addsTeam);
}

function addsTeam({ isCut, devices }: Listing): boolean {
  return !isCut && devices.length > 0;
}

/**
 * The links to try, up to a limit. Any one author may be a thief, so the result has links from several: the best uncut
 * and the best cut link of each.
 */
export function linksTo({ listings }: ListedTeam): TeamLink[] {
  const byAuthor = Map.groupBy(listings, ({ author, isCut }) => bytesKey(author) + String(isCut));
  return [...byAuthor.values()].slice(0, ACCOUNT_LINKS_MAX).map(([best]) => best!.link);
}

/** The signature with which the device `from` agrees to join any person that has the device `to`. */
export function consentIn(notes: Notes, { from, to }: Record<"from" | "to", PubKey>): Uint8Array | undefined {
  return notes.consents.get(consentKey(from, to));
}

function consentKey(from: Uint8Array, to: Uint8Array): string {
  return bytesKey(from) + bytesKey(to);
}
