/**
 * Compares the states of members that have the same writes. The states must be equal, so this runs whenever a
 * session finds equal sets, and no difference goes unnoticed. Service.
 */
import { bytesKey, type PubKey } from "@lattice/model";
import type { Store } from "@lattice/kernel";
import type { PeerSync, PeerVerdict } from "./peer-sync.ts";

/** One difference is ignored, because a change may have reached only one side, such as a new member. */
const CONFIRMED_COUNT = 2;

export interface PeerStatesOptions {
  readonly compare: (store: Store, peer: PubKey) => Promise<PeerVerdict>;
  /** Whether a peer's software is too old for the store. */
  readonly isOutdated: (store: Store, peer: PubKey) => boolean;
}

interface Session {
  readonly store: Store;
  readonly peer: PubKey;
}

export class PeerStates {
  readonly #options: PeerStatesOptions;
  readonly #comparing = new Set<string>();
  readonly #differences = new Map<string, { text: string; count: number }>();
  /** The log and the state at which both sides of a session last agreed. */
  readonly #agreed = new WeakMap<Session, string>();

  constructor(options: PeerStatesOptions) {
    this.#options = options;
  }

  /** Compares the states, unless nothing has changed since they agreed. To be called when both sides have the same set. */
  async note(session: Session): Promise<void> {
    const { store, peer } = session;
    const present = bytesKey(store.log.head.chainHash) + bytesKey(store.digest());
    const key = bytesKey(store.id) + bytesKey(peer);
    if (this.#comparing.has(key) || this.#agreed.get(session) === present) return;
    this.#comparing.add(key);
    try {
      const { verdict } = await this.#options.compare(store, peer);
      if (verdict === "same") this.#agreed.set(session, present);
      else this.#agreed.delete(session);
      const text = this.#describe(store, { peer, verdict });
      if (text === "") this.#differences.delete(key);
      else this.#differences.set(key, { text, count: (this.#differences.get(key)?.count ?? 0) + 1 });
    } finally {
      this.#comparing.delete(key);
    }
  }

  get hasDifferences(): boolean {
    return this.#differences.size > 0;
  }

  /** Describes the problem with a peer's state; empty if none is known. */
  differenceOf(store: Store, peer: PubKey): string {
    const found = this.#differences.get(bytesKey(store.id) + bytesKey(peer));
    return found === undefined || found.count < CONFIRMED_COUNT ? "" : found.text;
  }

  /** Adds an error to the result of a sync if the peer has the same set but another state. */
  async check(store: Store, synced: PeerSync): Promise<PeerSync> {
    if (!synced.same) return synced;
    let error = "";
    for (let count = 0; count < CONFIRMED_COUNT; count++) {
      error = this.#describe(store, await this.#options.compare(store, synced.peer));
      if (error === "") return synced;
    }
    return { ...synced, error };
  }

  #describe(store: Store, { peer, verdict }: PeerVerdict): string {
    if (verdict !== "different" && verdict !== "partial") return "";
    if (this.#options.isOutdated(store, peer))
      return "it shows old values because its software is too old for this store: update it";
    return verdict === "partial"
      ? "it has all writes, but does not show all of them yet"
      : 'it has the same writes but a different state: run "store verify" on both nodes';
  }
}
