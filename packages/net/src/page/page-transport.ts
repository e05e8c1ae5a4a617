/** All that a page needs for connections. It loads with the first dial. */
import type { BrowserCarrier } from "../browser-address.ts";
import { Libp2pTransport } from "../libp2p/libp2p-transport.ts";
import type { Transport } from "../transport.ts";
import type { BorrowWebRtc } from "./byte-port.ts";
import { PageDialling } from "./page-dialling.ts";
import { PageHost } from "./page-host.ts";

export interface PageTransportOptions {
  readonly seed: Uint8Array;
  readonly carriers: readonly BrowserCarrier[];
  readonly dialTimeoutMs: number | undefined;
  readonly borrowWebRtc: BorrowWebRtc | undefined;
}

export function pageTransport({
  seed,
  carriers,
  dialTimeoutMs,
  borrowWebRtc,
}: PageTransportOptions): Transport {
  const host = new PageHost(seed);
  const dialling = new PageDialling(host, carriers, borrowWebRtc);
  return new Libp2pTransport({ node: { libp2p: host, upgrader: host }, dialling, dialTimeoutMs });
}
