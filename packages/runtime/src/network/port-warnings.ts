/** If a port is taken, the transport uses another one, which firewalls may block. */
import { advice, reason, type Reason } from "@lattice/model";
import type { ListenAddress } from "@lattice/net";

export const WITHOUT_QUIC = `QUIC's native library for ${process.platform}-${process.arch} is missing or cannot start: connections use TCP, and pass two routers only by a relay`;

/** Returns a line for each configured port that is missing from the node's `addresses`. */
export function portWarnings(
  listen: readonly ListenAddress[],
  addresses: readonly string[],
  hasQuic = true,
): Reason[] {
  const ports = new Set(listen.flatMap(({ port }) => (port === undefined || port === 0 ? [] : [port])));
  return [...ports].flatMap((port) => {
    const missing = (hasQuic ? ["udp", "tcp"] : ["tcp"]).filter(
      (carrier) => !addresses.some((address) => `${address}/`.includes(`/${carrier}/${port}/`)),
    );
    if (missing.length === 0) return [];
    const carriers = missing.map((carrier) => carrier.toUpperCase()).join(" and ");
    return [
      reason`port ${port} is not available for ${carriers}: free it and restart the node, or ${advice("other-port", "choose another port")}`,
    ];
  });
}
