/** The open channels of one store to its members, and which members are worth asking. */
import { steadyNow, toHex, type PubKey } from "@lattice/model";
import type { BlobRef } from "../disk/chunk-list.ts";
import { BAN_MS } from "../limits.ts";
import { FileClient } from "./file-client.ts";
import type { StoreHost } from "../store-host.ts";

export class Peers {
  readonly #host: StoreHost;
  readonly #clients = new Map<string, FileClient>();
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
      .filter((peer) => Math.abs(now - (this.#faultMs.get(toHex(peer)) ?? -Infinity)) >= BAN_MS)
      .sort((a, b) => isLast(b) - isLast(a));
  }

  /** Asks one member after the other. Undefined if none delivers. */
  async get(blob: BlobRef): Promise<{ bytes: Uint8Array; source: PubKey } | undefined> {
    const asked = new Set<string>();
    for (;;) {
      const source = this.usable().find((peer) => !asked.has(toHex(peer)));
      if (source === undefined) return undefined;
      asked.add(toHex(source));
      const bytes = await this.client(source)?.get(blob);
      if (bytes === undefined) continue;
      this.#lastSource = toHex(source);
      return { bytes, source };
    }
  }

  /** Must be used at once. Undefined after `close`. */
  client(peer: PubKey): FileClient | undefined {
    const key = toHex(peer);
    if (this.#isClosed || this.#clients.has(key)) return this.#clients.get(key);
    const client = new FileClient(this.#host, peer, (end) => {
      this.#clients.delete(key);
      if (end === "fault") this.#faultMs.set(key, steadyNow(this.#host.clock));
    });
    this.#clients.set(key, client);
    return client;
  }

  close(): void {
    this.#isClosed = true;
    for (const client of this.#clients.values()) client.end();
  }
}
