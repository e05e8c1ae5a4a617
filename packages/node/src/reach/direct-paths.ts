/**
 * Looks for a direct path to each peer that syncs through a relay, and moves the sessions there.
 *
 * A search runs as long as a session with the peer is relayed. In each round it dials the peer directly, and may
 * ask for a *hole*: a way through both routers (see `HolePuncher`). The pause between rounds grows, unless a new
 * route turns up.
 */
import {
  bytesKey,
  compareBytes,
  LatticeError,
  withTimeout,
  type Clock,
  type PubKey,
  type Random,
} from "@lattice/model";
import type { Channel } from "@lattice/net";
import { SYNC_PROTOCOL } from "@lattice/sync";
import { jitteredBackOffMs } from "../sessions/jittered-back-off.ts";
import type { Connector } from "../sessions/connector.ts";
import { DIAL_WAIT_MS } from "../limits.ts";
import type { Dialler } from "./dialler.ts";
import type { HolePuncher } from "./hole-puncher.ts";
import { DIRECT_RETRY_MS_MAX, DIRECT_RETRY_MS_MIN, HEAD_START_MS } from "./limits.ts";

export interface DirectPathsOptions {
  readonly self: PubKey;
  readonly clock: Clock;
  readonly random: Random;
  readonly connector: Connector;
  readonly dialler: Dialler;
  /** Undefined if the transport cannot open holes, as in a page. */
  readonly puncher: () => HolePuncher | undefined;
}

interface Search {
  readonly peer: PubKey;
  readonly over: AbortController;
  roundCount: number;
  /** Set while it waits for the next round. */
  cancelTimer: (() => void) | undefined;
  /** Whether a route has changed, so that the next round follows without the usual pause. */
  hasNews: boolean;
  /** Why the last hole failed. */
  obstacle?: string;
}

export class DirectPaths {
  readonly #options: DirectPathsOptions;
  readonly #searches = new Map<string, Search>();

  constructor(options: DirectPathsOptions) {
    this.#options = options;
  }

  /** Call this after a session with the peer has started or ended. */
  evaluate(peer: PubKey): void {
    const running = this.#searches.get(bytesKey(peer));
    if (!this.#options.connector.isRelayed(peer)) {
      running?.cancelTimer?.();
      running?.over.abort();
      this.#searches.delete(bytesKey(peer));
    } else if (running === undefined) {
      const search = {
        peer,
        over: new AbortController(),
        roundCount: 0,
        cancelTimer: undefined,
        hasNews: false,
      };
      this.#searches.set(bytesKey(peer), search);
      this.#schedule(search, HEAD_START_MS);
    }
  }

  /** Tries one peer, or all, again soon. */
  retrySoon(peer?: PubKey): void {
    for (const [key, search] of this.#searches) {
      if (search.hasNews || (peer !== undefined && key !== bytesKey(peer))) continue;
      search.hasNews = true;
      if (search.cancelTimer !== undefined) this.#schedule(search, HEAD_START_MS);
    }
  }

  /** Why the last hole to a peer has failed; undefined if none has. */
  obstacleTo(peer: PubKey): string | undefined {
    return this.#searches.get(bytesKey(peer))?.obstacle;
  }

  #schedule(search: Search, inMs: number): void {
    search.cancelTimer?.();
    search.cancelTimer = this.#options.clock.after(inMs, () => void this.#round(search));
  }

  async #round(search: Search): Promise<void> {
    const { clock, random } = this.#options;
    const { signal } = search.over;
    search.cancelTimer = undefined;
    search.hasNews = false;
    await withTimeout({ clock, timeoutMs: DIAL_WAIT_MS, signal }, (over) => this.#try(search, over));
    const pauseMs = jitteredBackOffMs(search.roundCount, {
      minMs: DIRECT_RETRY_MS_MIN,
      maxMs: DIRECT_RETRY_MS_MAX,
      random,
    });
    search.roundCount++;
    if (!signal.aborted) this.#schedule(search, search.hasNews ? HEAD_START_MS : pauseMs);
  }

  /** Both sides dial, since only one may be reachable. They take turns at asking for a hole. */
  async #try(search: Search, signal: AbortSignal): Promise<void> {
    const { self, connector, dialler } = this.#options;
    const puncher = this.#options.puncher();
    const { peer, roundCount } = search;
    const move = (channel: Channel): void => connector.moveTo(channel);
    const noteObstacle = (error: unknown): void => {
      search.obstacle = signal.aborted ? "no answer" : LatticeError.from(error).message;
    };
    const hasSmallerKey = compareBytes(self, peer) < 0;
    const isOwnTurn = hasSmallerKey === (roundCount % 2 === 0);
    const attempts = [dialler.open(peer, SYNC_PROTOCOL, { signal, isDirect: true }).then(move)];
    if (puncher !== undefined && isOwnTurn)
      attempts.push(puncher.open(peer, SYNC_PROTOCOL, signal).then(move, noteObstacle));
    // The relayed session goes on, and the next round tries again.
    await Promise.allSettled(attempts);
  }
}
