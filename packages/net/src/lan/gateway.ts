import type { Endpoint } from "../address.ts";

/** A router that forwards ports on request. */
export interface Gateway {
  readonly outsideHost: string;
  /** Creates or renews a mapping. The router may choose another port and lifetime. */
  map(inside: Endpoint, wanted: Lease, signal: AbortSignal): Promise<Lease>;
  unmap(inside: Endpoint, outsidePort: number, signal: AbortSignal): Promise<void>;
}

export interface Lease {
  readonly outsidePort: number;
  readonly seconds: number;
}
