/**
 * Reads and writes the notes in the root of an account (accounts.md). Notes are only added, so a thief can hide no team.
 *
 * A revocation can cut honest notes too. So a cut listing still leads to its team, and a former phrase still opens, but nothing else follows from a cut note.
 */
import type { Store } from "@lattice/kernel";
import { cipherOf, keySourceOf, type KeySource, type Origin } from "@lattice/kernel/internal";
import { bytesKey, compareBytes, equalBytes, type Hash, type PubKey } from "@lattice/model";
import { account, weaver } from "@lattice/proto";
import { decodeStoreLink, type StoreLink, type SystemOpAt } from "@lattice/systemstore";
import { ACCOUNT_LINKS_MAX, ACCOUNT_TEAMS_MAX } from "../../../limits.ts";
import { isPhraseKeyOf } from "./account-genesis.ts";

export type Note = account.AccountNote["note"];

export interface Listing extends Omit<account.Listing, "link"> {
  readonly link: StoreLink & { readonly genesisHash: Hash };
  readonly author: PubKey;
  readonly isCut: boolean;
}

export interface ListedTeam {
  readonly genesisHash: Hash;
  /** Those that count come first, and among them the latest change. */
  readonly listings: readonly Listing[];
  /** The person has left or destroyed it. */
  readonly isGone: boolean;
}

export interface Notes {
  readonly phraseKey: Uint8Array | undefined;
  /** By the `bytesKey` of the consenting device, followed by that of the other. */
  readonly consents: ReadonlyMap<string, Uint8Array>;
  /** By the `bytesKey` of a genesis hash. */
  readonly teams: ReadonlyMap<string, ListedTeam>;
  readonly ownKeepers: ReadonlySet<string>;
  /** Cut ones count too, because only such a phrase can remove the device that has noted it. */
  readonly formerPhrases: readonly account.FormerPhrase[];
}

interface Opened {
  readonly note: Note;
  readonly link?: Listing["link"] | undefined;
}

const INVALID: Opened = { note: { oneofKind: undefined } };

export class AccountNotes {
  readonly #root: Store;
  readonly #source: KeySource;
  /** By the id of each op of an unknown kind, unless it is locked. */
  readonly #opened = new Map<string, Opened>();
  #read: { version: number; notes: Notes } | undefined;

  constructor(root: Store) {
    this.#root = root;
    this.#source = keySourceOf(root);
  }

  async write(note: Note): Promise<void> {
    const root = this.#root;
    const plain = account.AccountNote.toBinary({ note });
    const sealedNote = await cipherOf(root)!.sealWhenReady(plain, this.#originOf(root.author));
    await root.submitNote({
      ...weaver.SystemOp.fromBinary(account.AccountOp.toBinary({ sealedNote })),
      schema: 1,
    });
  }

  read(): Notes {
    const version = this.#source.version();
    if (version !== undefined && version === this.#read?.version) return this.#read.notes;
    const ops = [...this.#root.system.ops()].filter(({ op }) => op.op.oneofKind === undefined);
    const opened = ops.flatMap((at) => {
      const found = this.#open(at);
      return found ? { ...found, author: at.author.slice() as PubKey, isCut: !this.#counts(at) } : [];
    });
    const notes = this.#fold(opened);
    // The key of a locked note may come without a new op.
    if (version !== undefined && opened.length === ops.length) this.#read = { version, notes };
    return notes;
  }

  #fold(all: readonly (Opened & Pick<Listing, "author" | "isCut">)[]): Notes {
    const consents = new Map<string, Uint8Array>();
    const ownKeepers = new Set<string>();
    const listings = [] as Listing[];
    const gone = new Set<string>();
    let phraseKey: Uint8Array | undefined;
    for (const { note, link, author, isCut } of all) {
      if (note.oneofKind === "phraseKey" && isPhraseKeyOf(this.#root, note.phraseKey)) ({ phraseKey } = note);
      if (note.oneofKind === "listing") listings.push({ ...note.listing, link: link!, author, isCut });
      if (isCut) continue;
      if (note.oneofKind === "listing" && note.listing.devices.length > 0)
        gone.delete(bytesKey(link!.genesisHash));
      if (note.oneofKind === "parting") gone.add(bytesKey(note.parting));
      if (note.oneofKind === "ownKeeper") ownKeepers.add(bytesKey(note.ownKeeper));
      if (note.oneofKind === "consent")
        consents.set(bytesKey(author) + bytesKey(note.consent.device), note.consent.signature);
    }
    const teams = [...Map.groupBy(listings, ({ link }) => bytesKey(link.genesisHash))]
      .map(([key, own]) => [key, teamOf(own, gone.has(key))] as const)
      .sort(([, a], [, b]) => weightOf(a) - weightOf(b));
    const formerPhrases = all.flatMap(({ note }) =>
      note.oneofKind === "formerPhrase" ? note.formerPhrase : [],
    );
    return {
      phraseKey,
      formerPhrases,
      consents,
      ownKeepers,
      teams: new Map(teams.slice(0, ACCOUNT_TEAMS_MAX)),
    };
  }

  /** A thief can admit another person, who is no part of the account. */
  #counts(at: SystemOpAt): boolean {
    const { system, history } = this.#root;
    return (
      this.#source.isUncut(at) && equalBytes(system.personOf(at.author), history.genesis.intention.author)
    );
  }

  /** Undefined while it is locked. */
  #open({ id, author, op }: SystemOpAt): Opened | undefined {
    const known = this.#opened.get(bytesKey(id));
    if (known !== undefined) return known;
    const cipher = cipherOf(this.#root)!;
    let opened = INVALID;
    try {
      const { sealedNote } = account.AccountOp.fromBinary(weaver.SystemOp.toBinary(op));
      if (cipher.isLocked(sealedNote)) return undefined;
      const { note } = account.AccountNote.fromBinary(cipher.open(sealedNote, this.#originOf(author))!);
      const link = note.oneofKind === "listing" ? decodeStoreLink(note.listing.link) : undefined;
      if (note.oneofKind !== "listing" || link !== undefined) opened = { note, link };
    } catch {
      // It is an op of another kind, or malformed.
    }
    this.#opened.set(bytesKey(id), opened);
    return opened;
  }

  #originOf(author: PubKey): Origin {
    return { storeId: this.#root.id, author, purpose: "account" };
  }
}

/** The best link of each author, because any one of them may be a thief's. */
export function linksTo({ listings }: ListedTeam): Listing["link"][] {
  const byAuthor = Map.groupBy(listings, ({ author, isCut }) => bytesKey(author) + String(isCut));
  return [...byAuthor.values()].slice(0, ACCOUNT_LINKS_MAX).map(([best]) => best!.link);
}

/** Whether only a removed device has listed the team, and after the time of its removal. */
export function isAddedByRemovedDevice({ listings }: ListedTeam): boolean {
  return !listings.some(({ isCut, devices }) => !isCut && devices.length > 0);
}

function teamOf(listings: readonly Listing[], isGone: boolean): ListedTeam {
  return {
    genesisHash: listings[0]!.link.genesisHash,
    listings: listings
      .toReversed()
      .sort((a, b) => Number(a.isCut) - Number(b.isCut) || compareBytes(b.change, a.change)),
    isGone,
  };
}

function weightOf(team: ListedTeam): number {
  return isAddedByRemovedDevice(team) ? 2 : Number(team.isGone);
}
