/** Remembers when this node last had a session with each peer, also across restarts. */
import { bytesKey, toHex, type PubKey } from "@lattice/model";
import type { Inventory } from "./inventory.ts";
import { SEEN_SAVE_MS } from "./limits.ts";

interface Seen {
  readonly peer: PubKey;
  atMs: number;
  savedMs: number;
}

export class LastSeen {
  readonly #inventory: Inventory;
  readonly #byPeer = new Map<string, Seen>();

  constructor(inventory: Inventory) {
    this.#inventory = inventory;
  }

  /** 0 if never. */
  ms(peer: PubKey): number {
    return this.#of(peer).atMs;
  }

  note(peer: PubKey, nowMs: number): void {
    const seen = this.#of(peer);
    seen.atMs = Math.floor(nowMs);
    if (Math.abs(nowMs - seen.savedMs) >= SEEN_SAVE_MS) this.#save(seen);
  }

  /** Must be called before the inventory is closed. */
  close(): void {
    for (const seen of this.#byPeer.values()) if (seen.atMs !== seen.savedMs) this.#save(seen);
  }

  #of(peer: PubKey): Seen {
    const known = this.#byPeer.get(bytesKey(peer));
    if (known !== undefined) return known;
    const stored = Number(this.#inventory.setting(settingOf(peer)));
    const atMs = Number.isSafeInteger(stored) && stored > 0 ? stored : 0;
    const seen = { peer, atMs, savedMs: atMs };
    this.#byPeer.set(bytesKey(peer), seen);
    return seen;
  }

  #save(seen: Seen): void {
    seen.savedMs = seen.atMs;
    this.#inventory.putSetting(settingOf(seen.peer), String(seen.atMs)).catch(() => undefined);
  }
}

function settingOf(peer: PubKey): string {
  return `seen/${toHex(peer)}`;
}
