/** The two messages between a node and the process of a gateway. */
import type { Certificate } from "./certificates.ts";
import type { HandOver } from "./hand-over.ts";

export interface GatewayOrder {
  readonly carrier: "webtransport" | "webrtc";
  readonly hosts: readonly string[];
  readonly port: number;
  readonly certificate: Certificate;
  /** All that a page may have in its address. It refuses the gateway unless the handshake confirms each. */
  readonly certhashes: readonly string[];
  readonly handOver: HandOver;
}

export interface Bound {
  readonly hosts: readonly string[];
  readonly port: number;
}

export type GatewayAnswer = Bound | { readonly error: string };
