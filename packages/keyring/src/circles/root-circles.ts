/** The circles of one encrypted root, as one device sees them (circles.md). Driver. */
import type { KeySource } from "@lattice/kernel/internal";
import {
  Broadcast,
  bytesKey,
  compareBytes,
  equalBytes,
  LatticeError,
  type IntentionId,
  type PubKey,
  type Random,
} from "@lattice/model";
import type { weaver } from "@lattice/proto";
import { circleIdOf, sortedPeople, type CircleAddress, type Circles } from "@lattice/store/internal/circles";
import { mayAdminister, type SystemOpAt } from "@lattice/systemstore";
import type { Keyring } from "../keyring.ts";
import { noncePool } from "../nonce-pool.ts";
import { wrap, type Recipient } from "../wraps.ts";
import { addressProblem } from "./address.ts";
import { CircleLog } from "./circle-log.ts";
import { toCircleOp, type Note } from "./circle-note.ts";
import { CircleView } from "./circle-view.ts";
import { SealedCircle, type CircleHost, type RootView } from "./sealed-circle.ts";
import { TeamView } from "./team-view.ts";

export interface RootCirclesOptions {
  readonly self: Recipient;
  readonly random: Random;
  /** Adds an op to the root's log at once, and resolves when it is on disk. */
  readonly write: (op: weaver.SystemOp) => Promise<unknown>;
  /** A simulation passes one that remembers its results. */
  readonly wrap?: typeof wrap;
}

/** The root as it was last read. */
interface Read {
  readonly view: RootView;
  /** Undefined if the root must be read again. */
  version?: number | undefined;
  readonly memberOpCount?: number;
}

export class RootCircles implements Circles {
  readonly #rootKeys: Keyring;
  readonly #options: RootCirclesOptions;
  readonly #log: CircleLog;
  readonly #host: CircleHost;
  /** By id. */
  readonly #circles = new Map<string, SealedCircle>();
  readonly #changes = new Broadcast<true>({ pendingMax: 1, gap: () => true });
  #last: Read | undefined;
  #lastOwn: { readonly view: RootView; readonly id: IntentionId | undefined } | undefined;

  constructor(rootKeys: Keyring, options: RootCirclesOptions) {
    this.#rootKeys = rootKeys;
    this.#options = options;
    this.#log = new CircleLog(rootKeys);
    this.#host = {
      self: options.self.identity,
      identities: new Set([options.self]),
      random: options.random,
      nonces: noncePool(options.random),
      wrap: options.wrap ?? wrap,
      read: () => this.#read(),
      write: (note) => this.#write(note),
    };
  }

  get(address: CircleAddress): SealedCircle {
    const problem = addressProblem(address);
    if (problem !== undefined) throw new LatticeError("invalid-argument", problem);
    return this.#circle(circleIdOf(address), address);
  }

  find(id: Uint8Array): SealedCircle | undefined {
    const notes = this.#read().circles.get(bytesKey(id));
    const circle = notes && this.#circle(id, notes.address);
    return circle?.view.exists === true ? circle : undefined;
  }

  /** The named circles, and the lists of a key's person, in the order of their first notes. */
  visible(key: PubKey = this.#host.self): SealedCircle[] {
    const { source, circles } = this.#read();
    const person = source.system.personOf(key);
    const isVisible = (address: CircleAddress): boolean =>
      "name" in address || address.people.some((each) => equalBytes(each, person));
    const addresses = circles.values().map(({ address }) => address);
    const all = addresses.filter(isVisible).map((address) => this.get(address));
    return all.filter(({ view }) => view.exists).toArray();
  }

  changes(signal: AbortSignal): AsyncIterable<unknown> {
    return this.#changes.subscribe(signal);
  }

  /** Call this after the root's system ops or keys have changed. */
  noteChange(): void {
    if (this.#last !== undefined) this.#last.version = undefined;
    this.#changes.publish(true);
  }

  /** Adds a person to a named circle, or removes them. Resolves to false if there was nothing to change. */
  async setPerson(name: string, person: PubKey, { isIn }: { readonly isIn: boolean }): Promise<boolean> {
    const circle = this.get({ name });
    await this.#caughtUp();
    this.assertMaySetPeople();
    const { team } = this.#read();
    if (isIn && team.presentKeysOf(person).length === 0)
      throw new LatticeError("not-found", "that person is not in the team: invite them first");
    if (isIn && circle.view.people.some((each) => equalBytes(each, person))) return false;
    // A removal is also written for a former person, because it must win against an addition that is still on its way.
    if (!isIn && !circle.view.everPeople.some((each) => equalBytes(each, person))) return false;

    const content: Note["content"] = isIn
      ? { oneofKind: "added", added: person }
      : { oneofKind: "removed", removed: person };
    await this.#write({ address: circle.address, content });
    return true;
  }

  assertMaySetPeople(): void {
    if (!mayAdminister(this.#rootKeys.source.system.roleNow(this.#host.self)))
      throw new LatticeError("permission-denied", "only admins choose the people of a circle: ask one");
  }

  /** Undefined unless the op adds a person to a named circle or removes them, and is an admin's op that is not cut. */
  changeWithId(id: IntentionId): { name: string; person: PubKey; isIn: boolean } | undefined {
    const { source, circles } = this.#read();
    for (const { address, changes } of circles.values()) {
      const change = changes.find((each) => equalBytes(each.id, id));
      if (change !== undefined && "name" in address && source.isByAdmin(change))
        return { name: address.name, person: change.person, isIn: change.isIn };
    }
    return undefined;
  }

  /** The people who would be back in a named circle if these ops were cut. */
  returningIf(isCut: (op: Pick<SystemOpAt, "id" | "author">) => boolean): { name: string; person: PubKey }[] {
    const { source, team, circles } = this.#read();
    const afterCut: KeySource = { ...source, isByAdmin: (op) => source.isByAdmin(op) && !isCut(op) };
    return [...circles.values()].flatMap((notes) => {
      const { address } = notes;
      if (!("name" in address)) return [];
      const present = new Set(this.get(address).view.people.map(bytesKey));
      const returning = new CircleView(notes, team, afterCut).people.filter(
        (each) => !present.has(bytesKey(each)),
      );
      return returning.map((person) => ({ name: address.name, person }));
    });
  }

  /** The circles in which this device holds a key that it must pass on. */
  withDueKey(): SealedCircle[] {
    return this.visible().filter((circle) => circle.sharingOffers() === undefined);
  }

  /** The ops that a person's other devices and phrases need for all keys that this device holds. Undefined while a key is due. */
  sharingOps(): Pick<SystemOpAt, "id" | "author">[] | undefined {
    const lists = this.visible().map((circle) => circle.sharingOffers());
    if (lists.includes(undefined)) return undefined;
    return lists.flatMap((offers) => offers!.map(({ opId, author }) => ({ id: opId, author })));
  }

  /** The note of the latest key that this device has written in any circle. A peer that has it also has the earlier ones. */
  lastOwnKeyNote(): IntentionId | undefined {
    const view = this.#read();
    if (this.#lastOwn?.view !== view) {
      const offers = [...view.circles.values()].flatMap((notes) => notes.offers);
      const own = offers.filter(({ author }) => equalBytes(author, this.#host.self));
      const ids = own.map(({ opId }) => opId);
      this.#lastOwn = { view, id: ids.toSorted(compareBytes).at(-1) };
    }
    return this.#lastOwn.id;
  }

  /** Writes the keys that are due. Returns how many. */
  async passKeysOn(): Promise<number> {
    for (let count = 0; ;) {
      await this.#caughtUp();
      const due = this.withDueKey();
      if (due.length === 0) return count;
      await Promise.all(due.map((circle) => circle.writeKey()));
      count += due.length;
    }
  }

  /**
   * Opens keys with a recovery key too, until the returned function is called. They outlast a restart only if the device
   * writes the keys that are then due.
   */
  borrow(identity: Recipient): () => void {
    const { identities } = this.#host;
    identities.add(identity);
    this.noteChange();
    for (const circle of this.visible()) circle.openWith(identity);
    return () => {
      try {
        // Listing the circles tries their latest keys, while the identity is still there.
        this.visible();
      } finally {
        identities.delete(identity);
      }
    };
  }

  #circle(id: Uint8Array, given: CircleAddress): SealedCircle {
    const name = bytesKey(id);
    if (!this.#circles.has(name)) {
      const address = "name" in given ? { name: given.name } : { people: sortedPeople(given.people) };
      this.#circles.set(name, new SealedCircle(id.slice(), address, this.#host));
    }
    return this.#circles.get(name)!;
  }

  /** Waits until the system table shows all ops of the log, such as a removal. */
  async #caughtUp(): Promise<void> {
    while (this.#rootKeys.source.isBehind()) await this.#rootKeys.source.settle();
  }

  async #write(note: Note): Promise<void> {
    const { self, random, write } = this.#options;
    // Below level 4, the maker of an invite can add a device to its user.
    if (!this.#rootKeys.source.system.hasTickets())
      throw new LatticeError("failed-precondition", "an admin must open this store with the new Lattice");
    // All members have the first key. With a later one, a device could miss a removal and still see the keys after it.
    const key = this.#rootKeys.firstKey();
    if (key === undefined)
      throw new LatticeError("unavailable", "this node lacks the keys of the store: sync with a member");
    await write(toCircleOp(note, { key, author: self.identity }, random));
  }

  #read(): RootView {
    const { source } = this.#rootKeys;
    const version = source.version();
    const last = this.#last;
    const isSameSource = last?.view.source === source;
    if (isSameSource && version !== undefined && version === last.version) return last.view;

    const { circles, memberOps, hasLost } = this.#log.read();
    const hasSameMembers = isSameSource && !hasLost && memberOps.length === last.memberOpCount;
    const team = hasSameMembers ? last.view.team : new TeamView(source.system, memberOps);
    const lossCount = (last?.view.lossCount ?? 0) + Number(hasLost);
    const view = { source, team, circles, lossCount };
    // A system table that is behind its ops may still change without them.
    const isFinal = !source.isBehind();
    this.#last = isFinal ? { view, version, memberOpCount: memberOps.length } : { view };
    return view;
  }
}
