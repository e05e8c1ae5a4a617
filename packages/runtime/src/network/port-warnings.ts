/** If a port is taken, the transport uses another one, which firewalls may block. */
import { advice, reason, type Reason } from "@lattice/model";
import type { ListenAddress } from "@lattice/net";

const CARRIERS = ["udp", "tcp"] as const;

/** Returns a line for each configured port that is missing from the node's `addresses`. */
export function portWarnings(listen: readonly ListenAddress[], addresses: readonly string[]): Reason[] {
  const ports = new Set(listen.flatMap(({ port }) => (port === undefined || port === 0 ? [] : [port])));
  return [...ports].flatMap((port) => {
    const missing = CARRIERS.filter(
      (carrier) => !addresses.some((address) => `${address}/`.includes(`/${carrier}/${port}/`)),
    );
    if (missing.length === 0) return [];
    const carriers = missing.map((carrier) => carrier.toUpperCase()).join(" and ");
    return [
      reason`port ${port} is not available for ${carriers}: free it and restart the node, or ${advice("other-port", "choose another port")}`,
    ];
  });
}
