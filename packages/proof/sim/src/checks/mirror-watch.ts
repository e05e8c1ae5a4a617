/**
 * Keeps a client following a store on one machine, and lets it reconnect whenever the store is opened again.
 */
import type { Hash } from "@lattice/model";
import type { Store } from "@lattice/kernel";
import type { Machine } from "../machine.ts";
import type { Mirror } from "../workloads/workload.ts";

/** The part of the world that waits for a client and judges its errors. */
interface World {
  begin(work: Promise<unknown>): void;
  judge(machine: Machine, error: unknown): unknown;
}

export interface MirrorOptions {
  readonly machine: Machine;
  readonly genesisHash: Hash;
  readonly mirror: Mirror;
}

export class MirrorWatch {
  readonly #world: World;
  readonly #options: MirrorOptions;
  #store: Store | undefined;
  #ended = new AbortController();

  constructor(world: World, options: MirrorOptions) {
    this.#world = world;
    this.#options = options;
    this.follow();
  }

  get machine(): Machine {
    return this.#options.machine;
  }

  get genesisHash(): Hash {
    return this.#options.genesisHash;
  }

  /** Follows the store if it was opened since the last call. */
  follow(): void {
    const store = this.machine.storeOf(this.genesisHash);
    if (store === undefined || store === this.#store || this.machine.isGone) return;
    this.stop();
    this.#store = store;
    this.#ended = new AbortController();
    const { machine } = this;
    const following = this.#options.mirror.follow(store, this.#ended.signal);
    this.#world.begin(
      following.catch((error: unknown) => {
        this.#world.judge(machine, error);
        // The stream failed, for example because the state is being rebuilt on a full disk. The client tries
        // again.
        if (this.#store === store) this.#store = undefined;
      }),
    );
  }

  stop(): void {
    this.#store = undefined;
    this.#ended.abort();
  }

  /** Describes how the client's state differs from the store; empty if it does not. */
  async difference(): Promise<string> {
    const store = this.machine.storeOf(this.genesisHash);
    // An archived store refuses its clients.
    if (store === undefined || store.gate.find("archived")) return "";
    const believed = this.#options.mirror.text();
    const is = await this.#options.mirror.expected(store);
    return believed === is ? "" : `has the wrong state: ${difference(believed.split("\n"), is.split("\n"))}`;
  }
}

function difference(believed: readonly string[], is: readonly string[]): string {
  const extra = believed.filter((line) => !is.includes(line)).map((line) => `+ ${line}`);
  const lacking = is.filter((line) => !believed.includes(line)).map((line) => `- ${line}`);
  return [...extra, ...lacking].join("; ");
}
