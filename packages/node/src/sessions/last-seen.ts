/** Remembers when this node last had a session with each peer, also across restarts. */
import { bytesKey, toHex, type Clock, type PubKey } from "@lattice/model";
import type { Inventory } from "../stores/inventory.ts";
import { SEEN_SAVE_MS } from "../limits.ts";
import type { NodeFeature } from "../feature.ts";
import type { SyncSession } from "@lattice/sync";
import type { Logged } from "../error-log.ts";
import type { Connector } from "./connector.ts";

interface Seen {
  readonly peer: PubKey;
  atMs: number;
  savedMs: number;
}

interface LastSeenOptions {
  readonly clock: Clock;
  readonly inventory: Inventory;
  readonly connector: Connector;
  readonly logged: Logged;
}

export class LastSeen implements NodeFeature {
  readonly #options: LastSeenOptions;
  readonly #byPeer = new Map<string, Seen>();

  constructor(options: LastSeenOptions) {
    this.#options = options;
  }

  /** When a session with the peer last started, ended or was in sync; 0 if never. */
  ms(peer: PubKey): number {
    return this.#of(peer).atMs;
  }

  /** Like `ms`, but also counts the last frame of each running session. */
  heardMs(peer: PubKey): number {
    const live = this.#options.connector.sessionsWith(peer);
    return Math.max(this.ms(peer), ...live.map(({ lastHeardMs }) => lastHeardMs));
  }

  onSessionStarted({ peer }: SyncSession): void {
    this.#note(peer);
  }

  onSessionSame({ peer }: SyncSession): void {
    this.#note(peer);
  }

  onSessionEnded({ peer }: SyncSession): void {
    this.#note(peer);
  }

  #note(peer: PubKey): void {
    const nowMs = this.#options.clock.now();
    const seen = this.#of(peer);
    seen.atMs = Math.floor(nowMs);
    // Sessions are frequent, so the time is saved only now and then, and when the node closes.
    if (Math.abs(nowMs - seen.savedMs) >= SEEN_SAVE_MS) this.#save(seen);
  }

  close(): void {
    for (const seen of this.#byPeer.values()) if (seen.atMs !== seen.savedMs) this.#save(seen);
  }

  #of(peer: PubKey): Seen {
    const known = this.#byPeer.get(bytesKey(peer));
    if (known !== undefined) return known;
    const stored = Number(this.#options.inventory.setting(settingOf(peer)));
    const atMs = Number.isSafeInteger(stored) && stored > 0 ? stored : 0;
    const seen = { peer, atMs, savedMs: atMs };
    this.#byPeer.set(bytesKey(peer), seen);
    return seen;
  }

  #save(seen: Seen): void {
    seen.savedMs = seen.atMs;
    this.#options.inventory
      .putSetting(settingOf(seen.peer), String(seen.atMs))
      .catch(this.#options.logged("save when a peer was seen"));
  }
}

function settingOf(peer: PubKey): string {
  return `seen/${toHex(peer)}`;
}
