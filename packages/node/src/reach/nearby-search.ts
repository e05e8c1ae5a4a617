/**
 * Finds members on the local network. A *beacon* is a multicast packet that only members of a store can recognize
 * (see `beacon.ts`). The node sends beacons while a member is missing, less and less often, and reports the sender
 * of each one that it recognizes.
 */
import { LatticeError, type Clock, type PubKey, type Random } from "@lattice/model";
import type { Store } from "@lattice/kernel";
import type { Beacons, Transport } from "@lattice/net";
import { jitteredBackOffMs } from "../sessions/jittered-back-off.ts";
import { Allowance } from "./allowance.ts";
import { beaconKey, encodeBeacon, findSender, type Sender } from "./beacon.ts";
import { BEACON_MS_MAX, BEACON_MS_MIN, TAGS_PER_SECOND_MAX } from "./limits.ts";
import type { RootStores } from "../sessions/root-stores.ts";

/** A sender is unknown until its beacon is checked, so all share one limit on that work. */
const ALL_SENDERS = "";

export interface NearbySearchOptions {
  readonly transport: Transport;
  readonly clock: Clock;
  readonly random: Random;
  readonly rootStores: RootStores;
  readonly isAnybodyMissing: () => boolean;
  readonly onFound: (member: PubKey, addresses: readonly string[]) => void;
}

export class NearbySearch implements Beacons {
  readonly #options: NearbySearchOptions;
  readonly #work: Allowance;
  /** The stores that have other members, with their keys. */
  #keys = new Map<Store, Uint8Array>();
  #cancelTimer: (() => void) | undefined;

  constructor(options: NearbySearchOptions) {
    this.#options = options;
    this.#work = new Allowance({ clock: options.clock, max: TAGS_PER_SECOND_MAX, periodMs: 1_000 });
  }

  /** Call this after stores or members have changed. A node that shares no store stays silent. */
  evaluate(): void {
    const { rootStores, transport } = this.#options;
    if (transport.traversal?.hasDiscovery !== true) return;
    const before = this.#keys;
    const shared = rootStores.roots().filter((store) => rootStores.peersOf(store).length > 0);
    this.#keys = new Map(
      shared.map((store) => [store, before.get(store) ?? beaconKey(store.history.genesis.intention.body)]),
    );
    if (shared.some((store) => !before.has(store))) this.restart();
  }

  restart(): void {
    this.#cancelTimer?.();
    if (this.#keys.size > 0) this.#search(0);
  }

  close(): void {
    this.#cancelTimer?.();
    this.#keys.clear();
  }

  make(addresses: readonly string[]): Uint8Array {
    const { transport, random } = this.#options;
    return encodeBeacon(
      [...this.#keys.values()].map((key) => ({ key, member: transport.self })),
      addresses,
      random,
    );
  }

  receive(addresses: readonly string[], beacon: Uint8Array): void {
    const isWithinLimit = this.#work.spend(ALL_SENDERS);
    if (!isWithinLimit) return;
    const { rootStores, onFound } = this.#options;
    const candidates = rootStores.roots().flatMap((store): Sender[] => {
      const key = this.#keys.get(store);
      return key === undefined ? [] : rootStores.peersOf(store).map((member) => ({ key, member }));
    });
    this.#work.spend(ALL_SENDERS, candidates.length);
    const member = findSender(beacon, addresses, candidates);
    try {
      if (member !== undefined) onFound(member, addresses);
    } catch (error) {
      // The inventory cannot be read. The member sends another beacon.
      if (!(error instanceof LatticeError)) throw error;
    }
  }

  #search(count: number): void {
    const { transport, clock, random, isAnybodyMissing } = this.#options;
    if (count === 0 || isAnybodyMissing()) transport.traversal!.searchNearby(this);
    const pauseMs = jitteredBackOffMs(count, { minMs: BEACON_MS_MIN, maxMs: BEACON_MS_MAX, random });
    this.#cancelTimer = clock.after(pauseMs, () => this.#search(count + 1));
  }
}
