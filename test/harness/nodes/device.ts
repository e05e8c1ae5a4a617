/** A machine of a mesh. Its identity, disk and clock outlive its nodes. */
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { inProcessClient, nodeHandlers, type LatticeClient } from "../../../packages/api/src/index.ts";
import { DirectoryStorage } from "../../../packages/files/src/disk/directory-storage.ts";
import { NodeFiles } from "../../../packages/files/src/index.ts";
import { kvstore } from "../../../packages/kvstore/src/index.ts";
import { assert, formatStoreId, type PubKey, type Random } from "../../../packages/model/src/index.ts";
import { INVENTORY_TABLES, placesIn, type Node, type NodeOptions } from "../../../packages/node/src/index.ts";
import { stateBytes } from "../../../packages/proof/sim/src/checks/state-bytes.ts";
import { SimBlobs } from "../../../packages/proof/sim/src/disk/sim-blobs.ts";
import type { SimDisk } from "../../../packages/proof/sim/src/disk/sim-disk.ts";
import { Machine, type MachineOptions } from "../../../packages/proof/sim/src/machine.ts";
import type { ClockError } from "../../../packages/proof/sim/src/sim-clock.ts";
import { openLmdbStorage } from "../../../packages/storage/src/index.ts";

export interface Settings extends Partial<NodeOptions> {
  /** Replaces the simulated disk. It must come from `mesh.directoryOf`. */
  readonly directory?: string;
  /** Wraps or watches ports of the node, such as its clock or its transport. */
  readonly wrap?: (ports: NodeOptions) => Partial<NodeOptions> | void;
}

interface DeviceOptions extends Pick<MachineOptions, "name" | "scheduler" | "network" | "random"> {
  readonly settings: Settings;
}

export class Device {
  readonly #settings: Settings;
  #client: LatticeClient | undefined;
  readonly name: string;
  readonly machine: Machine;
  readonly disk: SimDisk;
  readonly blobs: SimBlobs;
  readonly clock: ClockError;

  constructor({ settings, ...options }: DeviceOptions) {
    this.#settings = settings;
    this.name = options.name;
    this.machine = new Machine({
      ...options,
      types: [kvstore],
      olderTypes: [],
      isUpdated: true,
      onDeleted: (id) => this.blobs.remove(id),
      onChannel: () => undefined,
      openFiles: (host) => {
        const { lives } = this.machine;
        const isAlive = (): boolean => this.machine.isOn && this.machine.lives === lives;
        return new NodeFiles(host, (id) => this.blobs.storage(id, isAlive));
      },
    });
    this.disk = this.machine.disk;
    this.blobs = new SimBlobs(this.disk);
    this.clock = this.machine.clockError;
  }

  get self(): PubKey {
    return this.machine.key;
  }

  get isOn(): boolean {
    return this.machine.isOn;
  }

  get node(): Node {
    assert(this.machine.node !== undefined, `${this.name} is off`);
    return this.machine.node;
  }

  get client(): LatticeClient {
    const { node } = this;
    return (this.#client ??= inProcessClient(nodeHandlers(node, { dataDirectory: "", version: "", pid: 0 })));
  }

  /** Stops the present node first. The settings hold for the new one only. */
  async start(settings: Settings = {}): Promise<Node> {
    await this.stop();
    const { directory, wrap, ...given } = { ...this.#settings, ...settings };
    this.#client = undefined;
    await this.machine.start((simulated) => {
      const disk = directory === undefined ? {} : realDisk(directory, simulated.random);
      const ports = { ...simulated, pruningLimits: undefined, ...disk, ...given };
      return { ...ports, ...wrap?.(ports) };
    });
    return this.node;
  }

  async stop(): Promise<void> {
    // The machine would drop an error of this call.
    await this.machine.node?.close();
    await this.machine.stop();
  }

  losePower({ keepsFlushesWhole = false } = {}): void {
    this.machine.crash({ machine: true, keepsFlushesWhole });
    this.blobs.losePower();
  }

  /** The identity survives. */
  loseDisk(): void {
    this.losePower();
    this.disk.wipe();
    this.blobs.wipe();
  }

  /** Stops the node, and returns all rows and files on its simulated disk as text. */
  async diskText(): Promise<string> {
    const ids = this.machine.node?.entries().map(({ row }) => row.id) ?? [];
    const states = this.machine.node?.entries().map(({ store }) => stateBytes(store)) ?? [];
    await this.stop();
    const rows = [...this.disk.image().values()].flatMap((file) => file.rows);
    const blobs = ids.flatMap((id) => [...this.blobs.of(id).values()]);
    return Buffer.concat([...rows.flatMap(([, key, value]) => [key, value]), ...blobs, ...states]).toString(
      "latin1",
    );
  }
}

function realDisk(directory: string, random: Random): Partial<NodeOptions> {
  mkdirSync(directory, { recursive: true });
  const path = join(directory, "meta.db");
  return {
    placeOf: placesIn(directory, random),
    inventory: openLmdbStorage({ path, tables: [...INVENTORY_TABLES], durability: "journal" }),
    openFiles: (host) =>
      new NodeFiles(
        host,
        (id) => new DirectoryStorage(join(directory, "stores", formatStoreId(id), "files")),
      ),
  };
}
