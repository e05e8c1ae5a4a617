/**
 * Compares the states of members that have the same writes. The states must be equal, so this runs whenever a
 * session finds equal sets, and no difference goes unnoticed. Members without a session are judged by their
 * receipts. A difference is only reported: it stops neither node. Service.
 */
import { advice, bytesKey, coded, codeIn, reason, type PubKey, type Reason } from "@lattice/model";
import type { Store } from "@lattice/kernel";
import { differenceReason, versionsText } from "@lattice/kernel/internal";
import { peeringKey } from "../../../sessions/peering.ts";
import type { PeerSync, PeerVerdict, SyncOutcome } from "../../../sessions/peer-sync.ts";
import type { NodeFeature } from "../../../feature.ts";
import { digests } from "@lattice/sync";
import type { Receipts } from "../../copies/receipts/receipts.ts";
import type { Membership } from "../../../stores/membership.ts";

/** One difference is ignored, because a change may have reached only one side, such as a new member. */
const CONFIRMED_COUNT = 2;

export interface PeerStatesOptions {
  readonly membership: Pick<Membership, "peersOf" | "labelOf">;
  readonly receipts: Pick<Receipts, "exchangeOf">;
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
    const isSettled = this.#agreed.get(session) === present && !this.#differences.has(key);
    if (this.#comparing.has(key) || isSettled) return;
    this.#comparing.add(key);
    try {
      const found = await this.#options.compare(store, peer);
      if (found.verdict === "same") this.#agreed.set(session, present);
      else this.#agreed.delete(session);
      const text = this.#describe(store, found);
      if (text === undefined) this.#differences.delete(key);
      else this.#differences.set(key, { text, count: (this.#differences.get(key)?.count ?? 0) + 1 });
    } finally {
      this.#comparing.delete(key);
    }
  }

  /** Names the members that have the same writes but another state, or do not show them all. */
  findings(store: Store): Reason[] {
    this.compareReceipts(store);
    return this.#known(store);
  }

  /** Names the members that are known to have another state. It compares nothing. */
  warnings(store: Store): Reason[] {
    return this.#known(store).filter(isDifference);
  }

  #known(store: Store): Reason[] {
    const { membership, receipts } = this.#options;
    if (this.#differences.size === 0 && !receipts.exchangeOf(store).book.states.hasDifferences) return [];
    return membership.peersOf(store).flatMap((peer) => {
      const text = this.#knownOf(store, peer);
      return text === undefined ? [] : this.#named(store, peer, text);
    });
  }

  /** Whether a member is known to have had a different state for the same writes. */
  isDifferent(store: Store, peer: PubKey): boolean {
    return isDifference(this.#knownOf(store, peer));
  }

  /**
   * Compares the states with all members now, for a caller that waits. `reached` are the peers with the same writes. Those are
   * asked, also for the receipts of the others. Returns one line for each member whose state differs.
   */
  async differences(store: Store, reached: readonly PubKey[]): Promise<Reason[]> {
    const { membership, receipts, compare } = this.#options;
    if (store.state === undefined) return [];
    await store.state.rebuilt();
    const exchange = receipts.exchangeOf(store);
    const peers = membership.peersOf(store);
    const { own } = exchange.book;
    // A peer handles frames in order, so the receipts arrive before its digest.
    if (reached.length < peers.length) for (const peer of reached) exchange.collect(peer);
    const asked = new Map(
      await Promise.all(
        reached.map(async (peer) => [bytesKey(peer), await this.difference(store, peer)] as const),
      ),
    );
    if (!store.isOpen) return [];
    exchange.compareStates();
    // The caller may stop the node next, so this waits until the peers have its latest summary.
    exchange.announce();
    if (exchange.book.own !== own) await Promise.all(reached.map((peer) => compare(store, peer)));
    if (!store.isOpen) return [];
    return peers.flatMap((peer) => {
      const said = [asked.get(bytesKey(peer)), this.#describe(store, this.byReceipt(store, peer))];
      const text = said.find(isDifference);
      return text === undefined ? [] : this.#named(store, peer, text);
    });
  }

  /** Sessions do this by themselves. Without one, as after a restart, the saved receipts still show a difference. */
  compareReceipts(store: Store): void {
    if (store.isOpen) this.#options.receipts.exchangeOf(store).compareStates();
  }

  /** The verdict on a member that cannot be asked. */
  byReceipt(store: Store, peer: PubKey): PeerVerdict {
    const summary = this.#options.receipts.exchangeOf(store).book.states.differenceWith(peer);
    if (summary === undefined) return { peer, verdict: "unreachable" };
    return { peer, verdict: "different", versions: versionsText(store, summary) };
  }

  /** Adds an error to the result of a sync if the peer has the same set but another state. */
  async report(store: Store, { kind: _, ...outcome }: SyncOutcome): Promise<PeerSync> {
    if ("error" in outcome) return { received: 0, sent: 0, same: false, ...outcome };
    return { ...outcome, error: (outcome.same && (await this.difference(store, outcome.peer))) || "" };
  }

  /** Says how the state of a peer with the same set differs, if it does so repeatedly. A different state stays a finding. */
  async difference(store: Store, peer: PubKey, count = CONFIRMED_COUNT): Promise<Reason | undefined> {
    const found = this.#describe(store, await this.#options.compare(store, peer));
    if (found === undefined) return undefined;
    if (count === 1) {
      // The receipts of release 0.6 have no summary, so nothing else would remember this.
      if (isDifference(found))
        this.#differences.set(peeringKey(store, peer), { text: found, count: CONFIRMED_COUNT });
      return found;
    }
    // A difference may make this node check its own state, which is incomplete meanwhile.
    if (isDifference(found)) await store.state?.rebuilt();
    return await this.difference(store, peer, count - 1);
  }

  #knownOf(store: Store, peer: PubKey): Reason | undefined {
    const found = this.#differences.get(peeringKey(store, peer));
    if (found !== undefined && found.count >= CONFIRMED_COUNT) return found.text;
    return this.#describe(store, this.byReceipt(store, peer));
  }

  #named(store: Store, peer: PubKey, text: Reason): Reason {
    return reason`${this.#options.membership.labelOf(store, peer)}: ${text}`;
  }

  #describe(store: Store, { peer, verdict, versions = "" }: PeerVerdict): Reason | undefined {
    const { membership, isOutdated } = this.#options;
    if (verdict === "different") {
      const remedy = reason`${advice("verify", "verify the store")} on both nodes, and run the same code on both`;
      return coded(
        "states-differ",
        { member: membership.labelOf(store, peer) },
        differenceReason(versions, remedy),
      );
    }
    if (verdict !== "partial") return undefined;
    if (store.gate.find("needs-update") !== undefined)
      return "the states cannot be compared while the store is paused on this device";
    return isOutdated(store, peer)
      ? "it shows old values because its software is too old for this store: update it"
      : "it has all writes, but does not show all of them yet";
  }
}

function isDifference(text: Reason | undefined): boolean {
  return text !== undefined && codeIn(text)?.code === "states-differ";
}
