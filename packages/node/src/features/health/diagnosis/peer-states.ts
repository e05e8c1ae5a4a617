/**
 * Compares the states of members that have the same writes. The states must be equal, so this runs whenever a
 * session finds equal sets, and no difference goes unnoticed. Service.
 */
import { advice, bytesKey, reason, type PubKey, type Reason } from "@lattice/model";
import type { Store } from "@lattice/kernel";
import { peeringKey } from "../../../sessions/peering.ts";
import type { PeerSync, PeerVerdict, SyncOutcome } from "../../../sessions/peer-sync.ts";
import type { NodeFeature } from "../../../feature.ts";
import { digests } from "@lattice/sync";
import type { Membership } from "../../../stores/membership.ts";

/** One difference is ignored, because a change may have reached only one side, such as a new member. */
const CONFIRMED_COUNT = 2;

export interface PeerStatesOptions {
  readonly membership: Pick<Membership, "peersOf" | "labelOf">;
  readonly compare: (store: Store, peer: PubKey) => Promise<PeerVerdict>;
  /** Whether a peer's software is too old for the store. */
  readonly isOutdated: (store: Store, peer: PubKey) => boolean;
}

interface Session {
  readonly store: Store;
  readonly peer: PubKey;
}

export class PeerStates implements NodeFeature {
  readonly #options: PeerStatesOptions;
  readonly #comparing = new Set<string>();
  readonly #differences = new Map<string, { text: Reason; count: number }>();
  /** The log and the state at which both sides of a session last agreed. */
  readonly #agreed = new WeakMap<Session, string>();

  constructor(options: PeerStatesOptions) {
    this.#options = options;
  }

  readonly extend = digests;

  /** Compares the states, unless nothing has changed since they agreed. */
  async onSessionSame(session: Session): Promise<void> {
    const { store, peer } = session;
    if (store.state === undefined) return;
    const present = bytesKey(store.history.local.summary().version) + bytesKey(store.state.digest());
    const key = peeringKey(store, peer);
    if (this.#comparing.has(key) || this.#agreed.get(session) === present) return;
    this.#comparing.add(key);
    try {
      const { verdict } = await this.#options.compare(store, peer);
      if (verdict === "same") this.#agreed.set(session, present);
      else this.#agreed.delete(session);
      const text = this.#describe(store, { peer, verdict });
      if (text === undefined) this.#differences.delete(key);
      else this.#differences.set(key, { text, count: (this.#differences.get(key)?.count ?? 0) + 1 });
    } finally {
      this.#comparing.delete(key);
    }
  }

  /** Names the members that have the same writes but another state. */
  findings(store: Store): Reason[] {
    if (this.#differences.size === 0) return [];
    const { membership } = this.#options;
    return membership.peersOf(store).flatMap((peer) => {
      const found = this.#differences.get(peeringKey(store, peer));
      if (found === undefined || found.count < CONFIRMED_COUNT) return [];
      return reason`${membership.labelOf(store, peer)}: ${found.text}`;
    });
  }

  /** Adds an error to the result of a sync if the peer has the same set but another state. */
  async report(store: Store, { kind: _, ...outcome }: SyncOutcome): Promise<PeerSync> {
    if ("error" in outcome) return { received: 0, sent: 0, same: false, ...outcome };
    return { ...outcome, error: (outcome.same && (await this.difference(store, outcome.peer))) || "" };
  }

  /** Says how the state of a peer with the same set differs, if it does so repeatedly. */
  async difference(store: Store, peer: PubKey, count = CONFIRMED_COUNT): Promise<Reason | undefined> {
    const found = this.#describe(store, await this.#options.compare(store, peer));
    return found === undefined || count === 1 ? found : await this.difference(store, peer, count - 1);
  }

  #describe(store: Store, { peer, verdict }: PeerVerdict): Reason | undefined {
    if (verdict !== "different" && verdict !== "partial") return undefined;
    if (this.#options.isOutdated(store, peer))
      return "it shows old values because its software is too old for this store: update it";
    return verdict === "partial"
      ? "it has all writes, but does not show all of them yet"
      : reason`it has the same writes but a different state: ${advice("verify", "verify the store")} on both nodes`;
  }
}
