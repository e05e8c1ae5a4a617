/** Real nodes for tests, on storage in memory and a network in memory. Service. */
import { NodeFiles } from "@lattice/files";
import {
  checkOptions,
  kindOf,
  LatticeError,
  SEED_BYTES,
  signerFromSeed,
  systemRandom,
  type Signer,
} from "@lattice/model";
import { MemoryNetwork } from "@lattice/net/internal";
import { Node } from "@lattice/node";
import type { StoreType } from "@lattice/store";
import { checkText, checkType } from "../check-arguments.ts";
import type { Device } from "../device.ts";
import { LocalDevice, type Home, type Running } from "../host/local-device.ts";
import { Activity } from "./activity.ts";
import { MemoryDisk } from "./memory-disk.ts";
import { settle } from "./settle.ts";

export interface MemoryDevicesOptions {
  /** Store types whose stores sync before they are opened. */
  readonly types?: readonly StoreType[] | undefined;
}

/** A device is named by itself or by its name. */
export interface MemoryDevices extends AsyncDisposable {
  /** In the order of their names. Each is online while it has an open handle, and keeps its data in between. */
  readonly devices: Device[];
  /** Cuts the connection between two devices, or between one and all others. */
  readonly part: (a: Device | string, b?: Device | string) => void;
  /** Undoes `part` for two devices, for one, or for all. They dial each other at once. */
  readonly join: (a?: Device | string, b?: Device | string) => void;
  /** Resolves when all devices that can reach each other have the same writes and files, and know it. */
  readonly settled: () => Promise<void>;
  /** Closes all handles. */
  readonly close: () => Promise<void>;
}

/** Each device has its name in the lists of members. */
export function memoryDevices(names: readonly string[], options: MemoryDevicesOptions = {}): MemoryDevices {
  if (!Array.isArray(names))
    throw new LatticeError("invalid-argument", `memoryDevices needs an array of names, not ${kindOf(names)}`);
  checkOptions("memoryDevices", options, { types: "array?" });
  const { types = [] } = options;
  for (const type of types) checkType(type);
  for (const name of names) checkText("the name of a device", name);
  if (new Set(names).size < names.length)
    throw new LatticeError("invalid-argument", "two devices have the same name: give each its own");

  const activity = new Activity();
  const network = new MemoryNetwork({ schedule: activity.schedule });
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
  #signer = newSigner();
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
    this.#signer = newSigner();
    this.#options.onNewKey();
  }
}

function newSigner(): Signer {
  return signerFromSeed(systemRandom.bytes(SEED_BYTES));
}
