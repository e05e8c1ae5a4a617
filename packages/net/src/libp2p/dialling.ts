import type { Connection, PeerId } from "@libp2p/interface";
import type { Scope } from "../address.ts";

/** How a node, or a page, dials addresses. */
export interface Dialling {
  canDial(address: string): boolean;
  /** Returns those to try, best first. */
  choose(addresses: readonly string[]): readonly string[];
  /** The delay between the dials of two addresses, if there are `count` in all. */
  staggerMs(count: number): number;
  /** Rejects with an `UnreachableError`. */
  dial(address: string, options: DialOptions): Promise<Connection>;
}

export interface DialOptions {
  /** Undefined accepts anybody. */
  readonly peer: PeerId | undefined;
  readonly nameScope?: Scope | undefined;
  readonly signal: AbortSignal;
  /** Called when the other machine accepts a TCP connection. */
  readonly onAnswer?: () => void;
}
