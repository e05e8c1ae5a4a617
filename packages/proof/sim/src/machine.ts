/** A machine that runs a node. Its key, disk and clock outlive the node's processes. */
import {
  equalBytes,
  LatticeError,
  signerFromSeed,
  SEED_BYTES,
  type PubKey,
  type Signer,
  type StoreId,
} from "@lattice/model";
import type { Channel } from "@lattice/net";
import { INVENTORY_TABLES, Node, type NodeOptions } from "@lattice/node";
import type { Store } from "@lattice/kernel";
import type { StoreType } from "@lattice/store";
import { SimDisk } from "./disk/sim-disk.ts";
import { simPlace } from "./disk/sim-place.ts";
import { ClockError, SimClock } from "./sim-clock.ts";
import type { Prng } from "./prng.ts";
import type { SimNetwork } from "./network/sim-network.ts";
import type { SimTransport } from "./network/sim-transport.ts";
import type { Scheduler } from "./scheduler.ts";

export interface MachineOptions {
  readonly name: string;
  readonly scheduler: Scheduler;
  readonly network: SimNetwork;
  readonly random: Prng;
  readonly types: readonly StoreType[];
  /** The store types before the update. */
  readonly olderTypes: readonly StoreType[];
  /** Whether it has the updated software from the start. */
  readonly isUpdated: boolean;
  /** The key of another machine whose disk was copied. */
  readonly signer?: Signer;
  /** Called when the node has removed the files of a store. */
  readonly onDeleted: (id: StoreId) => void;
  /** Called with each channel before the node gets it. */
  readonly onChannel: (channel: Channel) => void;
  /** Default: the node keeps no content of files. */
  readonly openFiles?: NodeOptions["openFiles"];
}

/** One process. Its clock and transport end with it. */
interface RunningMachine {
  readonly number: number;
  readonly clock: SimClock;
  readonly transport: SimTransport;
  node: Node | undefined;
}

export class Machine {
  readonly #options: MachineOptions;
  readonly name: string;
  /** Undefined for a copy of another machine. */
  readonly seed: Uint8Array | undefined;
  readonly signer: Signer;
  readonly disk: SimDisk;
  readonly clockError = new ClockError();
  #running: RunningMachine | undefined;
  #lives = 0;
  /** Whether its next process runs the updated software. */
  isUpdated: boolean;
  /** Whether it has left permanently. */
  isGone = false;
  /** Whether its log was ever damaged. */
  isDamaged = false;
  /**
   * Whether the disk has failed during this process, so that stores may have closed. A full disk does not
   * count.
   */
  hadDiskFault = false;
  /** The first bug or damage that a task in the background has met, although the disk was sound. */
  warning: string | undefined;

  constructor(options: MachineOptions) {
    const { name, scheduler, random } = options;
    this.#options = options;
    this.name = name;
    this.isUpdated = options.isUpdated;
    this.seed = options.signer === undefined ? random.fork("key").bytes(SEED_BYTES) : undefined;
    this.signer = options.signer ?? signerFromSeed(this.seed!);
    this.disk = new SimDisk({ scheduler, random: random.fork("disk"), owner: name });
  }

  get key(): PubKey {
    return this.signer.publicKey;
  }

  /** Undefined while the node is down, starting or stopping. */
  get node(): Node | undefined {
    return this.#running?.node;
  }

  get isOn(): boolean {
    return this.#running !== undefined;
  }

  get lives(): number {
    return this.#lives;
  }

  get transport(): SimTransport | undefined {
    return this.#running?.transport;
  }

  get clock(): SimClock | undefined {
    return this.#running?.clock;
  }

  stores(): Store[] {
    const stores: Store[] = [];
    for (const { store } of this.node?.entries() ?? []) if (store !== undefined) stores.push(store);
    return stores;
  }

  storeOf(genesisHash: Uint8Array): Store | undefined {
    return this.stores().find((store) => equalBytes(store.genesisHash, genesisHash));
  }

  /**
   * Resolves when the stores are open, or with undefined if the process died before. `adjust` changes the
   * options of this process.
   */
  async start(adjust = (usual: NodeOptions): NodeOptions => usual): Promise<Node | undefined> {
    if (this.#running !== undefined || this.isGone) return undefined;
    const { name, scheduler, network, random, types, olderTypes, onDeleted, onChannel } = this.#options;
    this.#lives += 1;
    const clock = new SimClock({ scheduler, error: this.clockError, owner: name });
    const running: RunningMachine = {
      number: this.#lives,
      clock,
      transport: network.attach(name, this.key),
      node: undefined,
    };
    running.transport.onChannel = onChannel;
    this.#running = running;
    this.hadDiskFault = this.disk.fault === "failing";
    try {
      const node = await Node.start(
        adjust({
          placeOf: (id) =>
            simPlace({ disk: this.disk, isAlive: () => this.#running === running, onDeleted }, id),
          inventory: this.disk.open("meta", INVENTORY_TABLES),
          signer: this.signer,
          seed: this.seed,
          transport: running.transport,
          types: this.isUpdated ? types : olderTypes,
          clock,
          random: random.fork(`life ${running.number}`),
          openFiles: this.#options.openFiles,
          log: (level, _text, fields) => {
            const isExcused = this.#running !== running || this.hadDiskFault || this.isDamaged;
            if (level === "warn" && !isExcused) this.warning ??= JSON.stringify(fields);
          },
          pruningLimits: { spansMax: 4, checkpointBytesMin: 1 },
        }),
      );
      if (this.#running !== running) return undefined;
      running.node = node;
      return node;
    } catch (error) {
      if (this.#running !== running) return undefined;
      this.crash({ machine: false });
      throw LatticeError.from(error);
    }
  }

  async stop(): Promise<void> {
    const running = this.#running;
    const node = running?.node;
    if (running === undefined || node === undefined) return;
    // From now on the simulation does not use the node.
    running.node = undefined;
    // With a full disk, closing may lose writes that were not acknowledged.
    await node.close().catch(() => undefined);
    if (this.#running === running) this.#end({ machine: false });
  }

  crash(how: Parameters<SimDisk["crash"]>[0]): void {
    if (this.#running === undefined) return;
    this.#end(how);
  }

  #end(how: Parameters<SimDisk["crash"]>[0]): void {
    this.#running?.clock.stop();
    this.#running = undefined;
    this.#options.network.lose(this.name, how);
    this.disk.crash(how);
  }
}
