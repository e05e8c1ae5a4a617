import type { Endpoint } from "../address.ts";

/** An IPv4 network in which this node listens. */
export interface LocalNetwork {
  /** This machine's address there. */
  readonly host: string;
  readonly endpoints: readonly Endpoint[];
  readonly contains: (host: string) => boolean;
}
