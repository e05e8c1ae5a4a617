/**
 * Keeps the *standing* of an open team in its record: whether the team wants this keeper, who its members and guests
 * are, and which stores it has. The keeper decides by the record while the team is closed, so each change is saved.
 */
import type { Store } from "@lattice/kernel";
import { LatticeError, toHex, type Clock, type Signer } from "@lattice/model";
import type { KeeperList } from "@lattice/node/internal/keeper";
import type { Registry } from "../accounts/registry.ts";
import { SIZE_TOLERANCE } from "../limits.ts";
import { releaseDespiteDamageMs, type TeamRecord } from "../team-record.ts";

interface TeamStandingOptions {
  readonly signer: Signer;
  readonly clock: Clock;
  readonly registry: Registry;
  /** See `TeamOptions`. */
  readonly onStanding: () => void;
  readonly keepersOf: (root: Store) => KeeperList;
  /** See `BarEnforcer`. */
  readonly endedMs: (key: string) => number | undefined;
  /** Whether the log of the root has a gap, until a member has filled it. */
  readonly isRootRecovering: () => boolean;
}

export class TeamStanding {
  readonly #id: string;
  readonly #options: TeamStandingOptions;
  #savedBytes: number;

  constructor(id: string, options: TeamStandingOptions) {
    this.#id = id;
    this.#options = options;
    this.#savedBytes = this.record.bytes;
  }

  /** Throws `closed` if the team was dropped. */
  get record(): TeamRecord {
    const record = this.#options.registry.get(this.#id);
    if (record === undefined) throw new LatticeError("closed", "the team was dropped");
    return record;
  }

  /** Notes a store that has opened. */
  noteStore(store: Store): void {
    if (store.parent === undefined) this.#noteGenesis(store);
    this.#noteHash(toHex(store.genesisHash));
    this.noteRoot(store);
  }

  #noteGenesis(root: Store): void {
    const { intention, signature } = root.history.genesis;
    if (this.record.genesis !== undefined) return;
    this.#save({ genesis: { body: toHex(intention.body), signature: toHex(signature) } });
  }

  /** Channels find the team by its saved record, after a crash and on other processes. */
  #noteHash(hash: string): void {
    if (this.record.stores.includes(hash)) return;
    this.#save({ stores: [...this.record.stores, hash] });
  }

  /** Notes what the log says about guests, members and this keeper. Ignores a child. */
  noteRoot(root: Store): void {
    if (root.parent !== undefined) return;
    const list = this.#options.keepersOf(root);
    this.#noteSeats(root);
    this.#noteMembers(root);
    this.#noteRelease(list);
  }

  /** A person without a device can still return with the phrase. */
  #noteSeats({ system }: Store): void {
    const { guests: before = [] } = this.record;
    if (before.length === 0 || this.#options.isRootRecovering()) return;
    const present = new Set(
      [...system.memberKeys(), ...system.recoveryKeys()].map((key) => toHex(system.personOf(key))),
    );
    if (before.every(({ person, isPresent }) => present.has(person) === isPresent)) return;
    this.#save({ guests: before.map((seat) => ({ ...seat, isPresent: present.has(seat.person) })) });
  }

  /** The record outlasts the loss of all databases, and then says who may send the log again. */
  #noteMembers({ system }: Store): void {
    if (this.#options.isRootRecovering()) return;
    const members = system.memberKeys().map(toHex);
    if (members.join() === this.record.members?.join()) return;
    this.#save({ members });
  }

  /** Notes whether the team still wants this keeper. */
  #noteRelease(list: KeeperList): void {
    const self = this.#options.signer.publicKey;
    const endedMs = this.#options.endedMs(this.#id) ?? this.#options.endedMs(toHex(self));
    const isWanted = list.isNamed(self) && endedMs === undefined;
    const before = this.record;
    const registrant =
      list.isNamed(self) || (list.isFormer(self) && !list.isCut(self)) ? undefined : before.registrant;
    const sinceMs = this.#releaseMs(endedMs);
    const releasedMs = isWanted || registrant !== undefined ? undefined : (before.releasedMs ?? sinceMs);
    if (registrant === before.registrant && releasedMs === before.releasedMs) return;
    this.#save({ registrant, releasedMs });
  }

  /** The time from which a release counts, if the log does not name this keeper or there is an ending. */
  #releaseMs(endedMs: number | undefined): number | undefined {
    const nowMs = this.#options.clock.now();
    if (!this.#options.isRootRecovering()) return endedMs ?? nowMs;
    // A log with a gap may only lack the op that names this keeper.
    if (endedMs === undefined) return undefined;
    return releaseDespiteDamageMs(endedMs, this.record.damagedMs ?? nowMs);
  }

  /** A person has two seats, because their devices move to another account one by one. The one that was renewed last stays. */
  seat(person: string, id: string): void {
    const { guests = [] } = this.record;
    const last = guests.findLast((each) => each.person === person);
    if (last?.id === id) return;
    const kept = guests.filter((each) => each.person !== person || each === last);
    this.#save({ guests: [...kept, { person, id, isPresent: true }] });
  }

  notePushDuty(pushDuty: TeamRecord["pushDuty"]): void {
    if (pushDuty !== this.record.pushDuty) this.#save({ pushDuty });
  }

  /** The operator reads the sizes from the records on disk. */
  noteSize(): void {
    const { bytes } = this.record;
    if (Math.abs(bytes - this.#savedBytes) <= this.#savedBytes * SIZE_TOLERANCE) return;
    this.#savedBytes = bytes;
    this.#options.onStanding();
  }

  /** A check expects a log for each store in the record. */
  forgetGoneStores(isHere: (genesisHash: string) => boolean): void {
    const stores = this.record.stores.filter(isHere);
    if (stores.length !== this.record.stores.length) this.#save({ stores });
  }

  #save(changes: Partial<TeamRecord>): void {
    this.#options.registry.put({ ...this.record, ...changes });
    this.#options.onStanding();
  }
}
