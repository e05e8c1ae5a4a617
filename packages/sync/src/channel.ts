import { LatticeError, type PubKey } from "@lattice/model";

/** A connection to an authenticated peer. Frames arrive in order, and both directions have back-pressure. */
export interface SyncChannel {
  readonly peer: PubKey;
  readonly outbound: boolean;
  send(frame: Uint8Array): Promise<void>;
  readonly frames: AsyncIterable<Uint8Array>;
  close(): Promise<void>;
  abort(): void;
}

export const SYNC_PROTOCOL = "/lattice/sync/1";
export const JOIN_PROTOCOL = "/lattice/join/1";

export function goneError(): LatticeError {
  return new LatticeError("unavailable", "the connection to the peer is gone");
}
