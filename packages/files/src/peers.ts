/** The links of one store to its members, and which of them are worth asking. */
import { steadyNow, toHex, type PubKey } from "@lattice/model";
import type { BlobRef } from "./chunk-list.ts";
import { SHUN_MS } from "./limits.ts";
import { PeerLink } from "./peer-link.ts";
import type { StoreHost } from "./store-host.ts";

export class Peers {
  readonly #host: StoreHost;
  readonly #links = new Map<string, PeerLink>();
  readonly #faultMs = new Map<string, number>();
  /** The peer that had the last blob probably has the next one. */
  #lastSource = "";
  #isClosed = false;

  constructor(host: StoreHost) {
    this.#host = host;
  }

  /** The connected members without a recent fault, best first. */
  usable(): PubKey[] {
    if (this.#isClosed) return [];
    const now = steadyNow(this.#host.clock);
    const isLast = (peer: PubKey): number => Number(toHex(peer) === this.#lastSource);
    return this.#host
      .connected()
      .filter((peer) => Math.abs(now - (this.#faultMs.get(toHex(peer)) ?? -Infinity)) >= SHUN_MS)
      .sort((a, b) => isLast(b) - isLast(a));
  }

  /** Asks one member after the other. Undefined if none delivers. */
  async get(blob: BlobRef): Promise<{ bytes: Uint8Array; source: PubKey } | undefined> {
    const asked = new Set<string>();
    for (;;) {
      const source = this.usable().find((peer) => !asked.has(toHex(peer)));
      if (source === undefined) return undefined;
      asked.add(toHex(source));
      const bytes = await this.link(source)?.get(blob);
      if (bytes === undefined) continue;
      this.#lastSource = toHex(source);
      return { bytes, source };
    }
  }

  /** Must be used at once. Undefined after `close`. */
  link(peer: PubKey): PeerLink | undefined {
    const key = toHex(peer);
    if (this.#isClosed || this.#links.has(key)) return this.#links.get(key);
    const link = new PeerLink(this.#host, peer, (end) => {
      this.#links.delete(key);
      if (end === "fault") this.#faultMs.set(key, steadyNow(this.#host.clock));
    });
    this.#links.set(key, link);
    return link;
  }

  close(): void {
    this.#isClosed = true;
    for (const link of this.#links.values()) link.end();
  }
}
