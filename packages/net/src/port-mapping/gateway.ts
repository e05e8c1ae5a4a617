import { isIPv4 } from "node:net";
import { scopeOfHost, type Endpoint } from "../address.ts";
import { MappingError, type MappingProtocol } from "./outcome.ts";

/** One way to ask a router to forward ports. Refusals are `MappingError`s. */
export interface Gateway {
  readonly router: string;
  readonly protocol: MappingProtocol;
  /** Creates or renews a mapping. The router may choose another port and lifetime. */
  map(inside: Endpoint, wanted: MappingRequest, signal: AbortSignal): Promise<Lease>;
  unmap(inside: Endpoint, outsidePort: number, signal: AbortSignal): Promise<void>;
}

export interface MappingRequest {
  readonly outsidePort: number;
  readonly seconds: number;
}

export interface Lease extends MappingRequest {
  readonly outsideHost: string;
  /** Only a timed mapping expires. A manual mapping is the user's, so the node never removes it. */
  readonly kind: "timed" | "permanent" | "manual";
}

export interface UdpAddress {
  readonly host: string;
  readonly port: number;
}

/** Throws unless the internet can reach this outside address of a router. */
export function checkOutsideHost(outsideHost: string): string {
  const scope = isIPv4(outsideHost) ? scopeOfHost(outsideHost) : undefined;
  // Carriers use 192.0.0.0/24 for the customer's end of a tunnel to their NAT (RFC 6333).
  if (scope === "private" || (scope === "public" && outsideHost.startsWith("192.0.0.")))
    throw new MappingError({ state: "double-nat", outsideHost });
  if (scope !== "public") throw new MappingError({ state: "disconnected" });
  return outsideHost;
}
