/** The port to the other processes of the same keeper. Nobody else can open or answer a link. */
import type { Channel } from "@lattice/net";

export interface Links {
  /** Where the others reach this process. */
  readonly address: string;
  handle(accept: (link: Channel) => void): void;
  /** The link ends if the process is unreachable, or silent for as long as a lease. */
  open(address: string): Promise<Channel>;
  close(): Promise<void>;
}
