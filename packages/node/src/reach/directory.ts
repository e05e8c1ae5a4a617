/**
 * Lets the members of a root store tell each other where the others are (weaver.md §11).
 *
 * Each node names the members that it has no direct session with. Its peers answer with their latest addresses, and say which
 * of them they are connected to. They do so again after each change, so nobody polls. In a complete mesh there is nothing to say.
 */
import { bytesKey, equalBytes, LatticeError, type Clock, type PubKey } from "@lattice/model";
import type { Store } from "@lattice/kernel";
import { covers, parseEndpoint, SCOPES, type Route } from "@lattice/net";
import type { sync } from "@lattice/proto";
import { REACH_MEMBERS_MAX, REACH_RECORDS_MAX, type SyncSession } from "@lattice/sync";
import { sourceOf, type AddressBook, type Source } from "./address-book.ts";
import { decodeAddresses } from "./address-record.ts";
import { NEWS_DELAY_MS, NEWS_DELAY_MS_MAX, NEWS_DELAY_PER_SESSION_MS } from "./limits.ts";
import type { OwnAddresses } from "./own-addresses.ts";
import type { Roster } from "./roster.ts";

export interface DirectoryOptions {
  readonly clock: Clock;
  readonly roster: Roster;
  readonly book: AddressBook;
  readonly own: OwnAddresses;
  /** Whether this node relays. */
  readonly relays: boolean;
  /** Called when a peer has become connected to a wanted member. `isFirstRelay` if there was no relay to it before. */
  readonly onOnline: (member: PubKey, how: { isFirstRelay: boolean }) => void;
}

/** A peer that helps this node to reach others. */
export interface Neighbour {
  readonly peer: PubKey;
  readonly route: Route | undefined;
  readonly relays: boolean;
}

interface Link extends Neighbour {
  readonly store: Store;
  readonly send: (reach: sync.Reach) => void;
  /** From the peer's last frame; members by `bytesKey`. */
  relays: boolean;
  wanted: readonly string[];
  connected: ReadonlySet<string>;
  /** What the peer has been told, by member and under "" for the rest. */
  readonly told: Map<string, string>;
}

/** The members of one store, by `bytesKey`. */
interface Mesh {
  readonly members: ReadonlyMap<string, PubKey>;
  readonly direct: ReadonlyMap<string, Link>;
  readonly wanted: PubKey[];
  readonly recordOf: (member: PubKey) => sync.AddressRecord | undefined;
}

export class Directory {
  readonly #options: DirectoryOptions;
  readonly #links = new Map<SyncSession, Link>();
  #cancelTimer: (() => void) | undefined;

  constructor(options: DirectoryOptions) {
    this.#options = options;
  }

  /** Adds a session. Returns the function that takes its frames, which throws `invalid-argument` for a forged record. */
  add(session: SyncSession, route: Route | undefined, send: Link["send"]): (reach: sync.Reach) => void {
    const { store, peer } = session;
    const link: Link = {
      store,
      peer,
      route,
      send,
      relays: false,
      wanted: [],
      connected: new Set(),
      told: new Map(),
    };
    this.#links.set(session, link);
    this.noteChange();
    return (reach) => this.#receive(link, reach);
  }

  remove(session: SyncSession): void {
    if (!this.#links.delete(session)) return;
    if (!this.neighbours().some(({ peer }) => equalBytes(peer, session.peer)))
      this.#options.own.notePeerGone(session.peer);
    if (this.#links.size > 0) return this.noteChange();
    this.#cancelTimer?.();
    this.#cancelTimer = undefined;
  }

  /** The directly connected peers; with `member`, only those that are connected to it too. */
  neighbours(member?: PubKey): Neighbour[] {
    const key = member && bytesKey(member);
    const links = this.#links
      .values()
      .filter((link) => isDirect(link) && (key === undefined || link.connected.has(key)));
    return [...new Map(links.map((link) => [bytesKey(link.peer), link])).values()];
  }

  /** Call this after members or this node's addresses have changed. */
  noteChange(): void {
    if (this.#links.size === 0) return;
    const delayMs = Math.min(NEWS_DELAY_MS_MAX, NEWS_DELAY_MS + NEWS_DELAY_PER_SESSION_MS * this.#links.size);
    this.#cancelTimer ??= this.#options.clock.after(delayMs, () => {
      this.#cancelTimer = undefined;
      try {
        this.#tellAll();
      } catch (error) {
        // The inventory cannot be read. The next change tries again.
        if (!(error instanceof LatticeError)) throw error;
      }
    });
  }

  #receive(link: Link, reach: sync.Reach): void {
    const { book, own, onOnline } = this.#options;
    const members = this.#membersOf(link.store);
    const arrived = reach.connected
      .map(bytesKey)
      .filter((key) => isDirect(link) && !link.connected.has(key))
      .flatMap((key) => members.get(key) ?? []);
    const unrelayed = new Set(
      arrived.filter((member) => !this.neighbours(member).some(({ relays }) => relays)),
    );
    link.relays = reach.relays;
    link.wanted = [...new Set(reach.wanted.map(bytesKey))];
    link.connected = new Set(reach.connected.map(bytesKey));
    if (isDirect(link)) own.noteObserved(link.peer, reach);
    for (const signed of reach.records) {
      const record = decodeAddresses(signed);
      if (record === undefined)
        throw new LatticeError("invalid-argument", "the peer sent malformed addresses");
      if (members.has(bytesKey(record.member)))
        book.learnRecord(record, sourceOfRecord(link, record.member, signed));
    }
    for (const member of arrived) onOnline(member, { isFirstRelay: reach.relays && unrelayed.has(member) });
    this.noteChange();
  }

  #tellAll(): void {
    const { body, signature } = this.#options.own.record();
    const own = { body, signature, scope: SCOPES.indexOf("machine"), sameRouter: false };
    const open = this.#links
      .entries()
      .filter(([session]) => !session.isClosed)
      .map(([, link]) => link);
    for (const [store, links] of Map.groupBy(open, (link) => link.store)) {
      const mesh = this.#meshOf(store, links);
      for (const link of links) this.#tell(link, mesh, own);
    }
  }

  #tell(link: Link, { members, direct, wanted, recordOf }: Mesh, own: sync.AddressRecord): void {
    const { book, relays } = this.#options;
    const records = isNews(link, bytesKey(link.store.author), bytesKey(own.signature)) ? [own] : [];
    for (const key of link.wanted.filter((each) => members.has(each))) {
      const record = recordOf(members.get(key)!);
      const sameRouter = isSameRouter(link.route, direct.get(key)?.route);
      if (records.length === REACH_RECORDS_MAX) this.noteChange();
      else if (
        record !== undefined &&
        isNews(link, key, `${record.scope}${sameRouter}${bytesKey(record.signature)}`)
      )
        records.push({ ...record, sameRouter });
    }
    const connected = isDirect(link) ? link.wanted.flatMap((key) => direct.get(key)?.peer ?? []) : [];
    const observed = link.route?.kind === "direct" ? link.route.address : "";
    const dialled = book.contact(link.peer).proven.includes(observed);
    if (
      isNews(link, "", `${wanted.length}${[...wanted, ...connected].map(bytesKey).join()}`) ||
      records.length > 0
    )
      link.send({ wanted, connected, relays, records, observed, dialled });
  }

  #meshOf(store: Store, links: readonly Link[]): Mesh {
    const { book } = this.#options;
    const members = this.#membersOf(store);
    const direct = new Map(links.filter(isDirect).map((link) => [bytesKey(link.peer), link]));
    const wanted = [...members].filter(([key]) => !direct.has(key)).map(([, member]) => member);
    const scopes = new Map<PubKey, number>();
    const recordOf = (member: PubKey): sync.AddressRecord | undefined => {
      const { record } = book.contact(member);
      if (record === undefined) return undefined;
      if (!scopes.has(member)) scopes.set(member, SCOPES.indexOf(book.acceptedScope(member)));
      return {
        body: record.body,
        signature: record.signature,
        scope: scopes.get(member)!,
        sameRouter: false,
      };
    };
    return { members, direct, wanted: wanted.slice(0, REACH_MEMBERS_MAX), recordOf };
  }

  #membersOf(store: Store): Map<string, PubKey> {
    return new Map(this.#options.roster.peersOf(store).map((peer) => [bytesKey(peer), peer]));
  }
}

function isDirect({ route }: Link): boolean {
  return route?.kind !== "relayed";
}

/** Also notes that the peer has been told. */
function isNews({ told }: Link, subject: string, content: string): boolean {
  const before = told.get(subject);
  told.set(subject, content);
  return content !== before;
}

function isSameRouter(a: Route | undefined, b: Route | undefined): boolean {
  if (a?.kind !== "direct" || b?.kind !== "direct" || a.scope !== "public") return false;
  const host = parseEndpoint(a.address)?.host;
  return host !== undefined && host === parseEndpoint(b.address)?.host;
}

/** A record is trusted no more than any step of its way. */
function sourceOfRecord(link: Link, member: PubKey, signed: sync.AddressRecord): Source {
  const { teller, scope: ofLink } = sourceOf(link);
  const ofTeller = SCOPES[signed.scope] ?? "public";
  const scope = covers(ofLink, ofTeller) ? ofTeller : ofLink;
  return { teller, scope, isSameRouter: signed.sameRouter && isDirect(link) && !equalBytes(member, teller) };
}
