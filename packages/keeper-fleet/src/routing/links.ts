/**
 * The interface through which the processes of a fleet, a keeper on several machines, talk to each other.
 *
 * A *link* is a channel between two of them. It carries one request and its answer, and may then carry a client's
 * frames. Requests are trusted, so an implementation must let nobody but the keeper's own processes open or answer a
 * link. `openTlsLinks` is the real one, and tests use a network in memory.
 */
import type { Channel } from "@lattice/net";

export interface Links {
  /** Where the others reach this process. */
  readonly address: string;
  /** Sets the function that gets each link that another process opens. */
  handle(accept: (link: Channel) => void): void;
  /**
   * It may resolve before the other process has answered. The link ends if that process is unreachable, or silent for
   * `LEASE_MS`, the time after which others may take its teams.
   */
  open(address: string): Promise<Channel>;
  /** Stops listening, and ends all links. */
  close(): Promise<void>;
}
