/**
 * Lets the members of a root store tell each other where the others are (weaver.md §11).
 *
 * Each node names the members that it has no direct session with. Its peers answer with their latest addresses, and say which
 * of them they are connected to. They do so again after each change, so nobody polls. In a complete mesh there is nothing to say.
 */
import { bytesKey, equalBytes, LatticeError, PUBKEY_BYTES, type Clock, type PubKey } from "@lattice/model";
import type { Store } from "@lattice/kernel";
import { covers, parseEndpoint, SCOPES, type Route } from "@lattice/net";
import type { sync } from "@lattice/proto";
import {
  ADDRESS_CHARS_MAX,
  checkShape,
  isList,
  REACH_MEMBERS_MAX,
  REACH_RECORDS_MAX,
  type SessionExtension,
  type SessionPort,
} from "@lattice/sync";
import { sourceOf, type AddressBook, type Source } from "./address-book.ts";
import { decodeAddresses } from "./address-record.ts";
import { NEWS_DELAY_MS, NEWS_DELAY_MS_MAX, NEWS_DELAY_PER_SESSION_MS } from "./limits.ts";
import type { OwnAddresses } from "./own-addresses.ts";
import type { RootStores } from "../sessions/root-stores.ts";

/** The subject under which `NeighbourState.sent` has the lists of wanted and connected members. */
const LISTS = "";

export interface DirectoryOptions {
  readonly clock: Clock;
  readonly rootStores: RootStores;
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

interface NeighbourState extends Neighbour {
  readonly store: Store;
  readonly send: (reach: sync.Reach) => void;
  /** The next three are from the peer's last frame. Members are given by `bytesKey`. */
  relays: boolean;
  wanted: readonly string[];
  connected: ReadonlySet<string>;
  /** What the peer has been told: the record of each member under its key, and the lists under `LISTS`. */
  readonly sent: Map<string, string>;
}

/** The members of one store, by `bytesKey`. */
interface Mesh {
  readonly members: ReadonlyMap<string, PubKey>;
  readonly direct: ReadonlyMap<string, NeighbourState>;
  readonly wanted: PubKey[];
  readonly recordOf: (member: PubKey) => sync.AddressRecord | undefined;
}

export class Directory {
  readonly #options: DirectoryOptions;
  readonly #neighbours = new Map<SessionPort, NeighbourState>();
  #cancelTimer: (() => void) | undefined;

  constructor(options: DirectoryOptions) {
    this.#options = options;
  }

  extend(session: SessionPort, route: Route | undefined): SessionExtension {
    const { store, peer } = session;
    const neighbour: NeighbourState = {
      store,
      peer,
      route,
      send: (reach) => session.send({ oneofKind: "reach", reach }),
      relays: false,
      wanted: [],
      connected: new Set(),
      sent: new Map(),
    };
    return {
      flag: "reach",
      receive: { reach: (reach) => this.#receive(neighbour, reach) },
      open: () => {
        this.#neighbours.set(session, neighbour);
        this.noteChange();
      },
    };
  }

  remove(session: SessionPort): void {
    if (!this.#neighbours.delete(session)) return;
    if (!this.neighbours().some(({ peer }) => equalBytes(peer, session.peer)))
      this.#options.own.notePeerGone(session.peer);
    if (this.#neighbours.size > 0) return this.noteChange();
    this.#cancelTimer?.();
    this.#cancelTimer = undefined;
  }

  /** The directly connected peers; with `member`, only those that are connected to it too. */
  neighbours(member?: PubKey): Neighbour[] {
    const key = member && bytesKey(member);
    const neighbours = this.#neighbours
      .values()
      .filter((neighbour) => isDirect(neighbour) && (key === undefined || neighbour.connected.has(key)));
    return [...new Map(neighbours.map((neighbour) => [bytesKey(neighbour.peer), neighbour])).values()];
  }

  /** Call this after members or this node's addresses have changed. */
  noteChange(): void {
    if (this.#neighbours.size === 0) return;
    const delayMs = Math.min(
      NEWS_DELAY_MS_MAX,
      NEWS_DELAY_MS + NEWS_DELAY_PER_SESSION_MS * this.#neighbours.size,
    );
    this.#cancelTimer ??= this.#options.clock.after(delayMs, () => {
      this.#cancelTimer = undefined;
      this.#tellAll();
    });
  }

  /** Throws `invalid-argument` for a malformed frame or a forged record. */
  #receive(neighbour: NeighbourState, reach: sync.Reach): void {
    checkShape("reach", isReach(reach));
    const { book, own, onOnline } = this.#options;
    const members = this.#membersOf(neighbour.store);
    const arrived = reach.connected
      .map(bytesKey)
      .filter((key) => isDirect(neighbour) && !neighbour.connected.has(key))
      .flatMap((key) => members.get(key) ?? []);
    const unrelayed = new Set(
      arrived.filter((member) => !this.neighbours(member).some(({ relays }) => relays)),
    );
    neighbour.relays = reach.relays;
    neighbour.wanted = [...new Set(reach.wanted.map(bytesKey))];
    neighbour.connected = new Set(reach.connected.map(bytesKey));
    if (isDirect(neighbour)) own.noteObserved(neighbour.peer, reach);
    for (const signed of reach.records) {
      const record = decodeAddresses(signed);
      if (record === undefined)
        throw new LatticeError("invalid-argument", "the peer sent malformed addresses");
      if (members.has(bytesKey(record.member)))
        book.learnRecord(record, sourceOfRecord(neighbour, record.member, signed));
    }
    for (const member of arrived) onOnline(member, { isFirstRelay: reach.relays && unrelayed.has(member) });
    this.noteChange();
  }

  #tellAll(): void {
    const { body, signature } = this.#options.own.record();
    const own = { body, signature, scope: SCOPES.indexOf("machine"), sameRouter: false };
    const open = this.#neighbours
      .entries()
      .filter(([session]) => !session.isClosed)
      .map(([, neighbour]) => neighbour);
    for (const [store, neighbours] of Map.groupBy(open, (neighbour) => neighbour.store)) {
      const mesh = this.#meshOf(store, neighbours);
      for (const neighbour of neighbours) this.#tell(neighbour, mesh, own);
    }
  }

  #tell(
    neighbour: NeighbourState,
    { members, direct, wanted, recordOf }: Mesh,
    own: sync.AddressRecord,
  ): void {
    const { book, relays } = this.#options;
    const isOwnNew = noteTold(neighbour, bytesKey(neighbour.store.author), bytesKey(own.signature));
    const records = isOwnNew ? [own] : [];
    for (const key of neighbour.wanted.filter((each) => members.has(each))) {
      const record = recordOf(members.get(key)!);
      const sameRouter = isSameRouter(neighbour.route, direct.get(key)?.route);
      if (records.length === REACH_RECORDS_MAX) {
        // The frame is full, so the other records follow in the next one.
        this.noteChange();
      } else if (record !== undefined) {
        const isNew = noteTold(neighbour, key, `${record.scope}${sameRouter}${bytesKey(record.signature)}`);
        if (isNew) records.push({ ...record, sameRouter });
      }
    }

    const connected = isDirect(neighbour)
      ? neighbour.wanted.flatMap((key) => direct.get(key)?.peer ?? [])
      : [];
    const observed = neighbour.route?.kind === "direct" ? neighbour.route.address : "";
    const dialled = book.contact(neighbour.peer).proven.includes(observed);
    const lists = `${wanted.length}${[...wanted, ...connected].map(bytesKey).join()}`;
    const areListsNew = noteTold(neighbour, LISTS, lists);
    if (areListsNew || records.length > 0)
      neighbour.send({ wanted, connected, relays, records, observed, dialled });
  }

  #meshOf(store: Store, neighbours: readonly NeighbourState[]): Mesh {
    const { book } = this.#options;
    const members = this.#membersOf(store);
    const direct = new Map(
      neighbours.filter(isDirect).map((neighbour) => [bytesKey(neighbour.peer), neighbour]),
    );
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
    return new Map(this.#options.rootStores.peersOf(store).map((peer) => [bytesKey(peer), peer]));
  }
}

function isReach({ wanted, connected, records, observed }: sync.Reach): boolean {
  return (
    isList(wanted, REACH_MEMBERS_MAX, PUBKEY_BYTES) &&
    isList(connected, REACH_MEMBERS_MAX, PUBKEY_BYTES) &&
    records.length <= REACH_RECORDS_MAX &&
    observed.length <= ADDRESS_CHARS_MAX
  );
}

function isDirect({ route }: NeighbourState): boolean {
  return route?.kind !== "relayed";
}

/** Notes that the peer is being told this about a subject. Returns whether it is news to the peer. */
function noteTold({ sent }: NeighbourState, subject: string, content: string): boolean {
  const before = sent.get(subject);
  sent.set(subject, content);
  return content !== before;
}

function isSameRouter(a: Route | undefined, b: Route | undefined): boolean {
  if (a?.kind !== "direct" || b?.kind !== "direct" || a.scope !== "public") return false;
  const host = parseEndpoint(a.address)?.host;
  return host !== undefined && host === parseEndpoint(b.address)?.host;
}

/** A record that was passed on gets the most distant scope of all its hops. */
function sourceOfRecord(neighbour: NeighbourState, member: PubKey, signed: sync.AddressRecord): Source {
  const { reporter, scope: ofNeighbour } = sourceOf(neighbour);
  const ofReporter = SCOPES[signed.scope] ?? "public";
  const scope = covers(ofNeighbour, ofReporter) ? ofReporter : ofNeighbour;
  return {
    reporter,
    scope,
    isSameRouter: signed.sameRouter && isDirect(neighbour) && !equalBytes(member, reporter),
  };
}
