import type { Connection } from "@libp2p/interface";
import { CHANNELS_PER_PROTOCOL_COUNT_MAX } from "../limits.ts";

/**
 * Counts outbound channels per connection and protocol. libp2p counts them only after negotiation, when the
 * peer may already have reset those above its limit.
 */
export class ChannelSlots {
  readonly #takenByConnection = new WeakMap<Connection, Map<string, number>>();

  hasFree(connection: Connection, protocol: string): boolean {
    return this.#taken(connection, protocol) < CHANNELS_PER_PROTOCOL_COUNT_MAX;
  }

  /** Returns a function that releases the slot. */
  take(connection: Connection, protocol: string): () => void {
    this.#add(connection, protocol, 1);
    return () => this.#add(connection, protocol, -1);
  }

  #taken(connection: Connection, protocol: string): number {
    return this.#takenByConnection.get(connection)?.get(protocol) ?? 0;
  }

  #add(connection: Connection, protocol: string, count: number): void {
    const taken = this.#takenByConnection.get(connection) ?? new Map<string, number>();
    taken.set(protocol, this.#taken(connection, protocol) + count);
    this.#takenByConnection.set(connection, taken);
  }
}
