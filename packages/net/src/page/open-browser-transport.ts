/** The transport of a page. It only dials. */
import { signerFromSeed } from "@lattice/model";
import { BROWSER_CARRIERS, type BrowserCarrier } from "../browser-address.ts";
import { checkSeed } from "../check-seed.ts";
import type { Transport } from "../transport.ts";
import type { BorrowWebRtc } from "./byte-port.ts";
import { LateTransport } from "./late-transport.ts";
import { canDialWith, carriersHere } from "./page-carriers.ts";
import { retryableImport } from "./retryable-import.ts";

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

const loadNetwork = retryableImport(() => import("./page-transport.ts"));

/** Rejects with `invalid-argument` for an invalid seed. The code for connections loads with the first dial. */
export function openBrowserTransport(options: BrowserTransportOptions): Promise<Transport> {
  return new Promise((resolve) => {
    const { seed, dialTimeoutMs, borrowWebRtc } = options;
    checkSeed(seed);
    const carriers = carriersHere(options.carriers ?? BROWSER_CARRIERS, borrowWebRtc !== undefined);
    const load = async (): Promise<() => Transport> => {
      const { pageTransport } = await loadNetwork();
      return () => pageTransport({ seed, carriers, dialTimeoutMs, borrowWebRtc });
    };
    const self = signerFromSeed(seed).publicKey;
    resolve(new LateTransport({ self, canDial: (address) => canDialWith(carriers, address), load }));
  });
}
