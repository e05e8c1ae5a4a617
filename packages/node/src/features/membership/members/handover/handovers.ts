/**
 * Lets a removed device hand over the writes that it made before its removal, with their files (weaver.md §7). Service.
 *
 * Say Ben writes on a train, and Ann removes him meanwhile. All peers refuse his next session, so his writes would
 * never reach her. After each refusal, his node therefore opens one more channel to that peer, which carries data only
 * in one direction. The writes have no effect until an admin chooses to keep them.
 *
 * This file decides when to start. The two sides are `giveHandover` and `takeHandover`, which a web page loads on
 * demand.
 */
import type { Store } from "@lattice/kernel";
import { bytesKey, nextAbort, steadyNow, withTimeout } from "@lattice/model";
import { REMOVED, type SyncChannel, type SyncSession } from "@lattice/sync";
import { loadRoleChanges } from "#role-changes";
import type { NodeFeature } from "../../../../feature.ts";
import { HANDOVER_CLOSE_MS, HANDOVER_PAUSE_MS_MAX, REDIAL_MS_MIN } from "../../../../limits.ts";
import type { HandoverPorts } from "./handover-ports.ts";

interface Attempts {
  /** The number of attempts that have left something to hand over. Each doubles the pause. */
  readonly count: number;
  /**
   * The earliest time of the next attempt. `Infinity` while one is running, and after one has left nothing to retry.
   */
  readonly nextMs: number;
}

export class Handovers implements NodeFeature {
  readonly #ports: HandoverPorts;
  readonly #stopping = new AbortController();
  readonly #giving = new Set<Promise<unknown>>();
  /** For each *root*, the store that lists a team's members, by the `bytesKey` of the peer. */
  readonly #attempts = new WeakMap<Store, Map<string, Attempts>>();

  constructor(ports: Omit<HandoverPorts, "signal" | "busy">) {
    this.#ports = { ...ports, signal: this.#stopping.signal, busy: new Set() };
  }

  async onSessionEnded({ store: root, peer, end, isLive }: SyncSession): Promise<void> {
    const isRemoved = end?.kind === "refused" && end.code === REMOVED;
    const key = bytesKey(peer);
    // `isLive` says that the session had caught up. The peer has then accepted this node again, so its next refusal is
    // about another removal.
    if (isLive) this.#attempts.get(root)?.delete(key);
    // One handover covers a root and its children, so the session of a child starts none.
    if (root.parent !== undefined || !isRemoved) return;

    const { clock } = this.#ports;
    const attempts = this.#attempts.get(root) ?? new Map<string, Attempts>();
    const { count = 0, nextMs = -Infinity } = attempts.get(key) ?? {};
    if (steadyNow(clock) < nextMs) return;
    this.#attempts.set(root, attempts.set(key, { count, nextMs: Infinity }));

    const giving = loadRoleChanges().then(({ giveHandover }) => giveHandover(root, peer, this.#ports));
    this.#giving.add(giving);
    // A later refusal starts another attempt, whatever has broken this one.
    const needsRetry = !(await giving.catch(() => false));
    this.#giving.delete(giving);
    const pauseMs = Math.min(HANDOVER_PAUSE_MS_MAX, REDIAL_MS_MIN * 2 ** count);
    if (needsRetry) attempts.set(key, { count: count + 1, nextMs: steadyNow(clock) + pauseMs });
  }

  /** A removed device has opened a channel to this node. */
  async onHandover(root: Store, channel: SyncChannel, frames: AsyncIterator<Uint8Array>): Promise<void> {
    try {
      const { takeHandover } = await loadRoleChanges();
      await takeHandover(root, { channel, frames }, this.#ports);
    } catch {
      // The peer is gone or hostile, or this node cannot save. An honest peer tries again.
    } finally {
      channel.abort();
    }
  }

  /**
   * Gives the running handovers a moment, because a program that runs for one command ends right after the refusal.
   * Undefined if there are none.
   */
  whenGiven(): Promise<unknown> | undefined {
    if (this.#giving.size === 0) return undefined;
    const limit = { clock: this.#ports.clock, timeoutMs: HANDOVER_CLOSE_MS };
    return withTimeout(limit, (over) => Promise.race([Promise.allSettled(this.#giving), nextAbort(over)]));
  }

  stop(): void {
    this.#stopping.abort();
  }
}
