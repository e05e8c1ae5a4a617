/** Real nodes for tests, on storage in memory and a network in memory. Service. */
import { NodeFiles } from "@lattice/files";
import { LatticeError, SEED_BYTES, signerFromSeed, systemRandom, type Signer } from "@lattice/model";
import type { MemoryNetwork } from "@lattice/net/internal";
import { Node } from "@lattice/node";
import type { StoreType } from "@lattice/store";
import type { Device } from "../device.ts";
import { LocalDevice, type Home, type Running } from "../host/local-device.ts";
import type { Activity } from "./activity.ts";
import type { MemoryDevices } from "./device-group.ts";
import { MemoryDisk } from "./memory-disk.ts";
import { settle } from "./settle.ts";

/** The network may have more than these devices, such as a keeper. */
export function devicesOn(
  network: MemoryNetwork,
  { names, types, activity }: Pick<HomeOptions, "types" | "activity"> & { readonly names: readonly string[] },
): MemoryDevices {
  const homes: MemoryHome[] = names.map(
    (name: string) => new MemoryHome({ name, types, activity, network, onNewKey: () => applyCuts() }),
  );
  const devices = homes.map((home) => new LocalDevice(home));
  const pairs = homes.flatMap((a, at) => homes.slice(at + 1).map((b) => ({ a, b, isCut: false })));
  const nodes = (): Node[] => homes.flatMap(({ node }) => node ?? []);
  const applyCuts = (): void => {
    for (const { a, b, isCut } of pairs)
      network[isCut ? "cut" : "heal"](a.signer.publicKey, b.signer.publicKey);
  };
  const homeOf = (device: Device | string): MemoryHome => {
    const home = homes.find(({ name }, at) => name === device || devices[at] === device);
    if (home !== undefined) return home;
    throw new LatticeError("invalid-argument", `no such device: use one of ${names.join(", ")}`);
  };
  const setCut = (isCut: boolean, given: readonly (Device | string | undefined)[]): void => {
    const chosen = given.filter((device) => device !== undefined).map(homeOf);
    for (const pair of pairs)
      if (chosen.every((home) => home === pair.a || home === pair.b)) pair.isCut = isCut;
    applyCuts();
  };
  const close = async (): Promise<void> => void (await Promise.all(devices.map((device) => device.stop())));
  return {
    devices,
    part: (a, b) => setCut(true, [a, b]),
    join(a, b) {
      setCut(false, [a, b]);
      // A node must first see that its old sessions have ended.
      void activity.idle().then(() => {
        for (const node of nodes()) node.redial();
      });
    },
    settled: () => settle(nodes, activity),
    close,
    [Symbol.asyncDispose]: close,
  };
}

interface HomeOptions {
  readonly name: string;
  readonly types: readonly StoreType[];
  readonly activity: Activity;
  readonly network: MemoryNetwork;
  readonly onNewKey: () => void;
}

class MemoryHome implements Home {
  readonly #options: HomeOptions;
  #disk = new MemoryDisk();
  #seed = systemRandom.bytes(SEED_BYTES);
  #signer = signerFromSeed(this.#seed);
  #node: Node | undefined;

  constructor(options: HomeOptions) {
    this.#options = options;
  }

  get name(): string {
    return this.#options.name;
  }

  get signer(): Signer {
    return this.#signer;
  }

  /** Undefined while the device is stopped. */
  get node(): Node | undefined {
    return this.#node;
  }

  async start(): Promise<Running> {
    const { name, types, activity, network } = this.#options;
    const disk = this.#disk;
    const transport = network.transport(this.#signer.publicKey);
    let node: Node | undefined;
    try {
      node = await Node.start({
        placeOf: (id) => disk.placeOf(id),
        inventory: disk.openInventory(),
        signer: this.#signer,
        seed: this.#seed,
        transport,
        types,
        clock: activity.clock,
        random: systemRandom,
        relayQuotaBytes: 0,
        openFiles: (host) => new NodeFiles(host, (id) => disk.blobsOf(id)),
      });
      if (node.name === "") await node.setName(name);
    } catch (error) {
      await (node ?? transport).close();
      throw error;
    }
    this.#node = node;
    // The timers of a node do not keep the process running, and this one has no socket that would.
    const alive = setInterval(() => undefined, 2 ** 30);
    const close = async (): Promise<void> => {
      this.#node = undefined;
      await node.close().finally(() => clearInterval(alive));
    };
    return { node, close, isForPages: () => true };
  }

  erase(): void {
    this.#disk = new MemoryDisk();
    this.#seed = systemRandom.bytes(SEED_BYTES);
    this.#signer = signerFromSeed(this.#seed);
    this.#options.onNewKey();
  }
}
