/**
 * Connects many nodes in one process, for tests and the simulator. Deterministic: everything happens through
 * `schedule`.
 */
import { bytesKey, LatticeError, type PubKey } from "@lattice/model";
import type { Transport } from "../transport.ts";
import type { Schedule } from "./memory-channel.ts";
import { MemoryTransport } from "./memory-transport.ts";

export interface MemoryNetworkOptions {
  /** Runs a task later. May reorder tasks, but must run each. Default: the microtask queue. */
  readonly schedule?: Schedule;
}

export class MemoryNetwork {
  readonly #transports = new Map<string, MemoryTransport>();
  readonly #cuts = new Set<string>();
  readonly #schedule: Schedule;

  constructor(options: MemoryNetworkOptions = {}) {
    this.#schedule = options.schedule ?? queueMicrotask;
  }

  /** Adds a node. Once its transport is closed, another one can use the same key. */
  transport(self: PubKey): Transport {
    if (this.#transports.has(bytesKey(self))) {
      throw new LatticeError("already-exists", "this key already has an open transport on the network");
    }
    const transport = new MemoryTransport(self, {
      schedule: this.#schedule,
      find: (from, to) => (this.#cuts.has(pairKey(from, to)) ? undefined : this.#find(from, to)),
      leave: (leaving) => void this.#transports.delete(bytesKey(leaving.self)),
    });
    this.#transports.set(bytesKey(self), transport);
    return transport;
  }

  /** Breaks all channels between two nodes and prevents new ones until `heal`. */
  cut(a: PubKey, b: PubKey): void {
    this.#cuts.add(pairKey(a, b));
    this.#transports.get(bytesKey(a))?.breakWith(b);
    this.#transports.get(bytesKey(b))?.breakWith(a);
  }

  heal(a: PubKey, b: PubKey): void {
    this.#cuts.delete(pairKey(a, b));
  }

  #find(from: PubKey, to: PubKey): MemoryTransport | undefined {
    return bytesKey(from) === bytesKey(to) ? undefined : this.#transports.get(bytesKey(to));
  }
}

/** The same name for both directions. */
function pairKey(a: PubKey, b: PubKey): string {
  return [bytesKey(a), bytesKey(b)].toSorted().join("|");
}
