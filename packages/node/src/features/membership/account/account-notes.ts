/**
 * Reads and writes the notes of an account: the encrypted records in a person's private root store (accounts.md). They
 * list the person's teams, and let the person's devices admit each other to those teams.
 *
 * A note is a system op of a kind that the table of members ignores. Notes are only added, so a thief with a stolen
 * device cannot erase a *listing*, the note that names a team.
 *
 * A note is *cut* if its author was removed as of a time before the note. Say Ann removes her stolen phone as of
 * Monday. That cuts the thief's notes, but also her own listing from Tuesday morning. So a cut listing still leads to
 * its team, and a cut phrase key or former phrase still counts. Other cut notes have no effect.
 */
import type { Store } from "@lattice/kernel";
import { cipherOf, keySourceOf, type KeySource, type Origin } from "@lattice/kernel/internal";
import { bytesKey, compareBytes, equalBytes, type Hash, type PubKey } from "@lattice/model";
import { account, weaver } from "@lattice/proto";
import { decodeStoreLink, type StoreLink, type SystemOpAt } from "@lattice/systemstore";
import { ACCOUNT_LINKS_MAX, ACCOUNT_TEAMS_MAX } from "../../../limits.ts";
import { isPhraseKeyOf } from "./account-genesis.ts";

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
   * The `bytesKey` of each keeper (a server for encrypted copies) that holds the account under the account's own token.
   * Any other keeper holds the account only because it holds one of the teams.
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

interface Decrypted {
  readonly note: Note;
  /** The decoded link, if the note is a listing. */
  readonly link?: TeamLink | undefined;
}

type WrittenNote = Decrypted & Pick<Listing, "author" | "isCut">;

const NOT_A_NOTE: Decrypted = { note: { oneofKind: undefined } };

export class AccountNotes {
  readonly #root: Store;
  readonly #source: KeySource;
  /** By `bytesKey`. An op whose key this node lacks is left out, so that the next read tries it again. */
  readonly #decryptedByOpId = new Map<string, Decrypted>();
  /** The last result, which holds until the version of the system ops changes. */
  #cached: { version: number; notes: Notes } | undefined;

  constructor(root: Store) {
    this.#root = root;
    this.#source = keySourceOf(root);
  }

  async write(note: Note): Promise<void> {
    const root = this.#root;
    const plain = account.AccountNote.toBinary({ note });
    const sealedNote = await cipherOf(root)!.sealWhenReady(plain, this.#originOf(root.author));
    // Read as a `SystemOp`, the note is an unknown field, which protobuf keeps.
    const op = weaver.SystemOp.fromBinary(account.AccountOp.toBinary({ sealedNote }));
    // Every system op has the schema 1.
    await root.submitNote({ ...op, schema: 1 });
  }

  read(): Notes {
    // The version is undefined if the storage cannot tell when the ops change. Nothing is cached then.
    const version = this.#source.version();
    if (version !== undefined && version === this.#cached?.version) return this.#cached.notes;

    const unknownOps = [...this.#root.system.ops()].filter(({ op }) => op.op.oneofKind === undefined);
    const written = unknownOps.flatMap((at) => {
      const decrypted = this.#decryptOnce(at);
      // `at.author` is a view of a stored row, so the cached result gets a copy.
      return decrypted ? { ...decrypted, author: at.author.slice() as PubKey, isCut: !this.#counts(at) } : [];
    });
    const notes = foldNotes(this.#root, written);

    // A missing key may arrive without a new op, so an incomplete result is not cached.
    const isComplete = written.length === unknownOps.length;
    if (version !== undefined && isComplete) this.#cached = { version, notes };
    return notes;
  }

  /** A thief can admit another person to the root. That person's notes are treated like cut ones. */
  #counts(at: SystemOpAt): boolean {
    const { system, history } = this.#root;
    const accountPerson = history.genesis.intention.author;
    return this.#source.isUncut(at) && equalBytes(system.personOf(at.author), accountPerson);
  }

  #decryptOnce(at: SystemOpAt): Decrypted | undefined {
    const id = bytesKey(at.id);
    const known = this.#decryptedByOpId.get(id);
    if (known !== undefined) return known;
    const decrypted = this.#decrypt(at);
    if (decrypted !== undefined) this.#decryptedByOpId.set(id, decrypted);
    return decrypted;
  }

  /** Undefined while this node lacks the key. */
  #decrypt({ author, op }: SystemOpAt): Decrypted | undefined {
    const cipher = cipherOf(this.#root)!;
    try {
      const { sealedNote } = account.AccountOp.fromBinary(weaver.SystemOp.toBinary(op));
      if (cipher.isLocked(sealedNote)) return undefined;
      // `open` returns undefined for bytes that do not decrypt. The decoder then throws, which is handled below.
      const { note } = account.AccountNote.fromBinary(cipher.open(sealedNote, this.#originOf(author))!);
      if (note.oneofKind !== "listing") return { note };
      const link = decodeStoreLink(note.listing.link);
      return link === undefined ? NOT_A_NOTE : { note, link };
    } catch {
      // The op is malformed, or of another unknown kind, such as a key or a keeper.
      return NOT_A_NOTE;
    }
  }

  /**
   * A note decrypts only with this origin, so no other author can copy it, and no other ciphertext passes for a note.
   */
  #originOf(author: PubKey): Origin {
    return { storeId: this.#root.id, author, purpose: "account" };
  }
}

/** Combines the notes, which are in the order of time. */
function foldNotes(root: Store, written: readonly WrittenNote[]): Notes {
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
      // The notes are in the order of time, so a later listing brings back a team that was gone.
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
