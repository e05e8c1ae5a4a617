/** The hosted store of a simulated server: the code that ships, on the simulated node. */
import { LeaderCalls, throwEtcdError } from "@lattice/cluster/leases";
import { commandAtLeader, serveCommands, StoreInstance, StoreState, storesOf } from "@lattice/cluster/stores";
import type { StoreChange } from "@lattice/cluster/stores";
import { EtcdError } from "@lattice/etcd-proto";
import { HybridClock, type PubKey } from "@lattice/model";
import { NOBODY, type MemberId } from "@lattice/raft";
import type { MonotonicClock, RaftNode } from "@lattice/raft-node";
import { chainStore, markStoreRequest, STORE_NAME } from "./chain-store.ts";
import type { KeyAnswer, KeyMachine } from "./key-machine.ts";

const REQUEST_TIMEOUT_MS = 7_000;
const AUTHOR = new Uint8Array(32) as PubKey;

export interface ServerStoreOptions {
  readonly node: RaftNode<KeyAnswer>;
  readonly machine: KeyMachine;
  readonly clock: MonotonicClock;
}

export class ServerStore {
  readonly #options: ServerStoreOptions;
  readonly #leaderCalls: LeaderCalls;
  #instance: StoreInstance | undefined;
  #leader: MemberId = NOBODY;

  constructor(options: ServerStoreOptions) {
    const { node, clock } = options;
    this.#options = options;
    this.#leaderCalls = new LeaderCalls({ self: node.id, node, clock, timeoutMs: REQUEST_TIMEOUT_MS });
    serveCommands(this.#leaderCalls, this);
    this.leaderChanged(node.leader);
  }

  /** Throws `noLeader` until this server has applied the creation of the store. */
  open(): StoreInstance {
    if (this.#instance !== undefined) return this.#instance;
    const { node, machine, clock } = this.#options;
    const tables = (name: string) => machine.table(name);
    if (storesOf(tables).length === 0) throw EtcdError.of("noLeader");
    return (this.#instance = new StoreInstance(
      new StoreState({ name: STORE_NAME, type: chainStore, tables }),
      {
        author: AUTHOR,
        clock: new HybridClock({
          now: () => Math.floor(clock.nowMs()),
          after: (ms, run) => clock.after(ms, run),
        }),
        propose: (op) =>
          node.propose(markStoreRequest(op)).then(({ store }) => store!.outcome, throwEtcdError),
        readBarrier: () => node.readBarrier().catch(throwEtcdError),
        atLeader: (store, method, message) => commandAtLeader(this.#leaderCalls, { store, method, message }),
        isLeader: () => this.#leader === node.id,
        requireSchema: () => {},
        commonSchema: ({ schema }) => schema,
      },
    ));
  }

  leaderChanged(leader: MemberId): void {
    if (leader !== this.#leader) this.#instance?.leaderChanged();
    this.#leader = leader;
  }

  applied(changes: readonly StoreChange[]): void {
    for (const change of changes) this.#instance?.applied(change);
  }

  replaced(): void {
    this.#instance?.replaced();
  }
}
