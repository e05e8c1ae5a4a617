/** The transport of a page. It only dials. */
import { BROWSER_CARRIERS, type BrowserCarrier } from "../browser-address.ts";
import { checkSeed } from "../check-seed.ts";
import { Libp2pTransport } from "../libp2p/libp2p-transport.ts";
import type { Transport } from "../transport.ts";
import type { BorrowWebRtc } from "./byte-port.ts";
import { carriersHere } from "./page-carriers.ts";
import { PageDialling } from "./page-dialling.ts";
import { PageHost } from "./page-host.ts";

export interface BrowserTransportOptions {
  /** The Ed25519 seed of the page's identity, 32 bytes. */
  readonly seed: Uint8Array;
  /** Default: all that the browser has. */
  readonly carriers?: readonly BrowserCarrier[];
  /** Timeout for dialling a peer over all its addresses. */
  readonly dialTimeoutMs?: number;
  /** For a worker, which has no WebRTC: passes both to its page, which calls `lendWebRtc`. */
  readonly borrowWebRtc?: BorrowWebRtc | undefined;
}

/** Rejects with `invalid-argument` for an invalid seed. */
export function openBrowserTransport(options: BrowserTransportOptions): Promise<Transport> {
  return new Promise((resolve) => {
    const { seed, dialTimeoutMs, borrowWebRtc } = options;
    checkSeed(seed);
    const carriers = carriersHere(options.carriers ?? BROWSER_CARRIERS, borrowWebRtc !== undefined);
    const host = new PageHost(seed);
    const dialling = new PageDialling(host, carriers, borrowWebRtc);
    resolve(new Libp2pTransport({ node: { libp2p: host, upgrader: host }, dialling, dialTimeoutMs }));
  });
}
