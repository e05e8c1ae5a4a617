/**
 * Whole nodes and keepers in one process, on simulated time, network and disks. A name decides an identity, and
 * each run is the same.
 *
 *     await using mesh = new Mesh();
 *     const [ann, ben] = [await mesh.node("ann"), await mesh.node("ben")];
 *     const hers = await createRoot(ann);
 *     const his = await share(ann, hers, ben);
 *     mesh.cut(ann, ben);
 *     await put(hers, "k", "v");
 *     mesh.heal(ann, ben);
 *     await mesh.until(async () => (await get(his, "k")) === "v");
 *
 * `mesh.device("ann")` has the disk, the clock and a client of the API. steps.ts and client-steps.ts have the usual steps.
 *
 * Time runs by itself whenever the test waits, except while files are read or written. So any amount of it may pass
 * during a wait for a socket, a program or a real timer. Take the time from `mesh.clock`.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import {
  cacheSignatureVerdicts,
  type Clock,
  type PubKey,
  type Signer,
} from "../../../packages/model/src/index.ts";
import type { Transport } from "../../../packages/net/src/index.ts";
import type { Node } from "../../../packages/node/src/index.ts";
import { Prng } from "../../../packages/proof/sim/src/prng.ts";
import { ClockError, SimClock } from "../../../packages/proof/sim/src/sim-clock.ts";
import { Device, type Settings } from "./device.ts";
import { KeeperHost } from "./keeper-host.ts";
import { Network } from "./network.ts";
import { SimulatedTime } from "./simulated-time.ts";

/** Shorter than the periods in which nodes repair by themselves what has gone wrong. */
const USUAL_WAIT_MS = 10_000;

interface Peer {
  readonly self: PubKey;
}

export interface MeshOptions extends Settings {
  /** Gives each node a directory, for tests that damage or copy its files. */
  readonly hasRealDisks?: boolean;
  /** The same for each keeper. It is also for tests that back it up, or look at what it has stored. */
  readonly hasKeeperDirectories?: boolean;
}

export class Mesh implements AsyncDisposable {
  readonly #options: MeshOptions;
  readonly #time = new SimulatedTime();
  readonly #date = new ClockError();
  readonly #devices = new Map<string, Device>();
  readonly #keepers = new Map<string, KeeperHost>();
  readonly #forgetVerdicts = cacheSignatureVerdicts();
  #directory: string | undefined;

  readonly random = new Prng(1n);
  /** It shows the correct time. */
  readonly clock: Clock = new SimClock({ scheduler: this.#time, error: this.#date, owner: "mesh" });
  readonly network = new Network(this.#time, this.random.fork("network"));
  /** What nodes and keepers have logged as a warning. */
  readonly warnings: string[] = [];

  constructor(options: MeshOptions = {}) {
    this.#options = options;
  }

  /** Starts or restarts the node of a device. */
  node(name: string, settings?: Settings): Promise<Node> {
    return this.device(name).start(settings);
  }

  /** A new one is off. */
  device(name: string): Device {
    if (!this.#devices.has(name)) this.#devices.set(name, this.#newDevice(name));
    return this.#devices.get(name)!;
  }

  /** A new one is off. */
  keeper(name = "keeper"): KeeperHost {
    if (!this.#keepers.has(name)) this.#keepers.set(name, this.#newKeeper(name));
    return this.#keepers.get(name)!;
  }

  signer(name: string): Signer {
    return this.device(name).machine.signer;
  }

  /** Lets the test speak a protocol itself, with the identity and address of a device that is off. */
  transport(name: string): Transport {
    return this.network.attachWithAddresses(name, this.device(name).self);
  }

  /** A path on the real disk, which is removed with the mesh. */
  directoryOf(name: string): string {
    this.#time.hasRealDisks = true;
    this.#directory ??= mkdtempSync(join(tmpdir(), "lattice-mesh-"));
    return join(this.#directory, name);
  }

  /** Ends all contact between the first peer and each of the others, also through relays. They notice at once. */
  cut(peer: Peer, ...others: Peer[]): void {
    for (const other of others) this.network.part(peer.self, other.self);
  }

  heal(peer: Peer, ...others: Peer[]): void {
    for (const other of others) this.network.reunite(peer.self, other.self);
  }

  pass(ms: number): Promise<void> {
    return this.#time.pass(ms);
  }

  /** The simulated time that the work takes. It shows whether the work has waited for a timeout. */
  async msOf(work: () => Promise<unknown>): Promise<number> {
    const startMs = this.#time.nowMs;
    await work();
    return this.#time.nowMs - startMs;
  }

  /** Changes the date on all clocks. No timer fires. */
  skip(ms: number): void {
    this.#date.skippedMs += ms;
    for (const { clock } of this.#devices.values()) clock.skippedMs += ms;
  }

  /** Passes time while the check throws or returns `false`, like `until` in real time. */
  async until(
    check: () => boolean | void | Promise<boolean | void>,
    withinMs = USUAL_WAIT_MS,
  ): Promise<void> {
    const failure = new Error(`this did not happen within ${withinMs} simulated ms: ${String(check)}`);
    const startMs = this.#time.nowMs;
    for (let waitedMs = 0; waitedMs <= withinMs; waitedMs = this.#time.nowMs - startMs) {
      try {
        if ((await check()) !== false) return;
        delete failure.cause;
      } catch (error) {
        failure.cause = error;
      }
      await this.pass(Math.max(1, waitedMs / 10));
    }
    throw failure;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all([...this.#devices.values(), ...this.#keepers.values()].map((each) => each.stop()));
    this.#time.stop();
    this.#forgetVerdicts();
    if (this.#directory !== undefined) rmSync(this.#directory, { recursive: true });
  }

  #newDevice(name: string): Device {
    const { hasRealDisks, hasKeeperDirectories: _, ...settings } = this.#options;
    const device = new Device({
      name,
      scheduler: this.#time,
      network: this.network,
      random: this.random.fork(name),
      settings: {
        log: (...line) => void (line[0] === "warn" && this.warnings.push(JSON.stringify(line))),
        ...(hasRealDisks === true && { directory: this.directoryOf(name) }),
        ...settings,
      },
    });
    device.clock.skippedMs = this.#date.skippedMs;
    return device;
  }

  #newKeeper(name: string): KeeperHost {
    const directoryOf = (): string => this.directoryOf(name);
    return new KeeperHost({
      isInMemory: this.#options.hasKeeperDirectories !== true,
      // A mesh is slower once it has a directory, so only a keeper that uses one gets one.
      get directory() {
        return directoryOf();
      },
      random: this.random.fork(name),
      clock: this.clock,
      hold: (work) => this.#time.hold(work),
      connect: (key) => this.network.attach(name, key),
      addresses: [this.network.places.addressOf(name)],
      onWarning: (line) => this.warnings.push(line),
    });
  }
}
