/**
 * The transport over libp2p: QUIC, or TCP with noise and yamux if UDP is blocked. libp2p is loaded on the
 * first call, so importing this package is cheap.
 */
import { checkSeed } from "../check-seed.ts";
import type { Libp2pTransportOptions } from "../transport-options.ts";
import type { Transport } from "../transport.ts";

/**
 * Opens the transport. Rejects with `invalid-argument` for an invalid seed or an unknown host, and with
 * `unavailable` if it cannot listen.
 */
export async function openLibp2pTransport(options: Libp2pTransportOptions): Promise<Transport> {
  checkSeed(options.seed);
  const { startNodeTransport } = await import("./start-node-transport.ts");
  return await startNodeTransport(options);
}
