/**
 * The whole state of a simulation: the machines, the network between them, and what the checks know about
 * both.
 */
import { bytesKey, equalBytes, LatticeError, storeIdOf, type Hash, type StoreId } from "@lattice/model";
import type { Store } from "@lattice/kernel";
import { Authors } from "./checks/authors.ts";
import { watchDials } from "./checks/dial-watch.ts";
import { watchLeaks } from "./checks/leak-watch.ts";
import { LogWatch, type Durable } from "./checks/log-watch.ts";
import { MirrorWatch } from "./checks/mirror-watch.ts";
import { checkOwnReceipt } from "./checks/receipts.ts";
import type { DiskImage } from "./disk/sim-disk.ts";
import { Machine } from "./machine.ts";
import { SimNetwork } from "./network/sim-network.ts";
import { type Plan, hasChurn } from "./plan/action.ts";
import { hasLosses } from "./plan/moves.ts";
import { Prng } from "./prng.ts";
import { EventQueue } from "./scheduler.ts";
import { EPOCH_MS } from "./sim-clock.ts";
import { Trace } from "./trace.ts";
import { Violation } from "./violation.ts";
import type { MirrorScene, Workload } from "./workloads/workload.ts";

/**
 * Limits for the floating intentions of a store (kernel/src/base/limits.ts), and for the bytes buffered on both sides
 * of a channel.
 */
const FLOATING_COUNT_MAX = 16_384;
const CHANNEL_BYTES_MAX = 16 << 20;
const BOUNDS_EVERY_STEPS = 64;

export interface WorldStore {
  readonly genesisHash: Hash;
  readonly workload: Workload;
  readonly parent: number | undefined;
}

/** A copy of a disk, with what is known to be durable on it. */
export interface Backup {
  readonly image: DiskImage;
  readonly durable: ReadonlyMap<string, Durable>;
}

export interface WorldOptions {
  readonly plan: Plan;
  readonly workloads: readonly Workload[];
  readonly keepsTimeline: boolean;
}

export class World {
  readonly plan: Plan;
  readonly workloads: readonly Workload[];
  readonly queue = new EventQueue();
  readonly trace: Trace;
  readonly random: Prng;
  readonly network: SimNetwork;
  readonly machines: Machine[] = [];
  readonly authors = new Authors((storeKey, id) => this.#couldBeTold(storeKey, id));
  readonly stores = new Map<number, WorldStore>();
  /**
   * For each store, the acknowledged writes and the machine that acknowledged each. Writes that were lost
   * with their only disk are removed.
   */
  readonly acknowledged = new Map<string, Map<string, Machine>>();
  readonly #touched = new Map<string, readonly Machine[]>();
  readonly #logs = new Map<Machine, Map<string, LogWatch>>();
  readonly #mirrors: MirrorWatch[] = [];
  readonly #mirrorScenes = new Map<number, MirrorScene>();
  #violation: Violation | undefined;
  #skippedMs = 0;
  /** Whether the plan changes roles or the status of stores. */
  readonly hasChurn: boolean;
  /** The faults have ended. Those that are still scheduled do nothing. */
  isRepaired = false;

  constructor(options: WorldOptions) {
    this.plan = options.plan;
    this.hasChurn = hasChurn(options.plan);
    this.workloads = options.workloads;
    this.trace = new Trace(options);
    this.random = new Prng(BigInt(`0x${options.plan.seed}`));
    const { queue: scheduler, trace } = this;
    const onDial = watchDials(scheduler, (violation) => this.fail(violation));
    this.network = new SimNetwork({ scheduler, random: this.random.fork("network"), trace, onDial });
    this.network.setBase(options.plan.weather);
    for (let index = 0; index < options.plan.machineCount; index++) this.#addMachine();
  }

  get nowMs(): number {
    return this.queue.nowMs;
  }

  /** The time that a correct clock shows. */
  get wallMs(): number {
    return EPOCH_MS + this.#skippedMs + this.nowMs;
  }

  /** Moves the date forward. All machines must be off. */
  skipTime(ms: number): void {
    this.#skippedMs += ms;
    for (const { clockError } of this.machines) clockError.skippedMs = this.#skippedMs;
  }

  get violation(): Violation | undefined {
    return this.#violation;
  }

  get honest(): Machine[] {
    const { machineCount, liarCount } = this.plan;
    return this.machines.filter((machine, index) => {
      return (index < machineCount - liarCount || index >= machineCount) && !machine.isGone;
    });
  }

  isLiar(machine: Machine): boolean {
    const index = this.machines.indexOf(machine);
    return index >= this.plan.machineCount - this.plan.liarCount && index < this.plan.machineCount;
  }

  /** Adds a machine with the same key as another, for a copy of its disk. */
  addCopy(of: Machine): Machine {
    return this.#addMachine(of);
  }

  tell(who: Machine | string, text: string): void {
    this.trace.tell(this.nowMs, typeof who === "string" ? who : who.name, text);
  }

  fail(violation: Violation): void {
    this.#violation ??= violation;
  }

  /** Lets `work` run in the background. If it fails, the simulation ends. */
  begin(work: Promise<unknown>): void {
    work.catch((error: unknown) => {
      if (error instanceof Violation) this.fail(error);
      else this.fail(new Violation("exception", String((error as Error)?.stack ?? error)));
    });
  }

  /** Returns the error if the call was allowed to fail with it. Otherwise throws a `Violation`. */
  judge(machine: Machine, error: unknown): LatticeError {
    if (error instanceof Violation) throw error;
    const known = LatticeError.from(error);
    const isDeclared =
      error instanceof LatticeError &&
      known.code !== "internal" &&
      known.code !== "corrupt" &&
      !hasBugAsCause(error);
    if (!isDeclared && !machine.hadDiskFault && !machine.isDamaged) {
      throw new Violation("error", `${machine.name}: a call failed with ${String((error as Error).stack)}`);
    }
    return known;
  }

  storeOf(machine: Machine, number: number): Store | undefined {
    const known = this.stores.get(number);
    return known && machine.storeOf(known.genesisHash);
  }

  acknowledge(machine: Machine, store: Store, hashes: readonly Uint8Array[]): void {
    this.checkMachine(machine);
    const key = bytesKey(store.genesisHash);
    const acknowledged = this.acknowledged.get(key) ?? new Map<string, Machine>();
    this.acknowledged.set(key, acknowledged);
    // A rebuild may drop writes that follow a damaged record.
    if (this.logWatch(machine, store).isDamaged) return;
    for (const hash of hashes) {
      const own = this.logWatch(machine, store).durableId(hash);
      if (own === undefined) {
        throw new Violation("durability", `${machine.name} acknowledged a write that is not durable`);
      }
      acknowledged.set(own, machine);
    }
    this.trace.count("writes acknowledged", hashes.length);
  }

  /** Runs one event and checks what it changed. Returns false if there is none. */
  async step(): Promise<boolean> {
    const label = await this.queue.step();
    if (label === undefined) return false;
    try {
      for (const machine of this.#touchedBy(label)) this.checkMachine(machine);
      if (this.queue.stepCount % BOUNDS_EVERY_STEPS === 0) this.#checkBounds();
    } catch (error) {
      this.fail(
        error instanceof Violation ? error : new Violation("exception", String((error as Error).stack)),
      );
    }
    this.trace.note(this.nowMs, label);
    return true;
  }

  checkMachine(machine: Machine): void {
    if (machine.node === undefined) return;
    if (machine.disk.fault === "failing") machine.hadDiskFault = true;
    if (machine.warning !== undefined)
      throw new Violation("error", `${machine.name} warns: ${machine.warning}`);
    for (const store of machine.stores()) {
      this.logWatch(machine, store).check(store, machine.clock!.now());
      checkOwnReceipt(machine, store);
    }
  }

  logWatch(machine: Machine, store: Store): LogWatch {
    const key = storeKeyOf(store);
    const logs = this.#logsOf(machine);
    let watch = logs.get(key);
    if (watch === undefined) {
      watch = this.#newWatch(machine, key);
      logs.set(key, watch);
    }
    return watch;
  }

  watchOf(machine: Machine, genesisHash: Uint8Array): LogWatch | undefined {
    return this.#logsOf(machine).get(bytesKey(genesisHash));
  }

  noteDeath(machine: Machine): void {
    for (const watch of this.#logsOf(machine).values()) watch.died();
    for (const mirror of this.#mirrors) if (mirror.machine === machine) mirror.stop();
  }

  backup(machine: Machine): Backup {
    const durable = [...this.#logsOf(machine)].map(([key, watch]) => [key, watch.durable] as const);
    return { image: machine.disk.image(), durable: new Map(durable) };
  }

  /** Replaces the disk with a backup. Later writes that no other machine has may be lost. */
  restore(machine: Machine, { image, durable }: Backup): void {
    const before = this.#logsOf(machine);
    machine.disk.restore(image);
    this.#logs.set(
      machine,
      new Map([...durable].map(([key, known]) => [key, this.#newWatch(machine, key, known)] as const)),
    );
    this.authors.mayFork(machine.key);
    for (const [key, watch] of before) this.#excuse(key, watch);
  }

  wipe(machine: Machine): void {
    const before = this.#logsOf(machine);
    machine.disk.wipe();
    this.#logs.set(machine, new Map());
    this.authors.mayFork(machine.key);
    for (const [key, watch] of before) this.#excuse(key, watch);
  }

  /** Allows the loss of writes that only this machine had, because it has left or its log was damaged. */
  excuse(machine: Machine): void {
    for (const [key, watch] of this.#logsOf(machine)) this.#excuse(key, watch, machine);
  }

  /**
   * After damage, writes that no other machine has may be lost, and the store may fail until it is rebuilt.
   */
  noteDamage(machine: Machine, store: Store): void {
    const key = bytesKey(store.genesisHash);
    const watch = this.logWatch(machine, store);
    this.#excuse(key, watch, machine);
    watch.noteDamage();
    this.authors.mayHaveLost(machine.key);
    machine.isDamaged = true;
  }

  addMirror(machine: Machine, number: number): void {
    const { genesisHash, workload } = this.stores.get(number)!;
    const scene = this.#mirrorScenes.get(number) ?? {
      random: this.random.fork(`mirrors of ${number}`),
      count: (what) => this.trace.count(what),
    };
    this.#mirrorScenes.set(number, scene);
    const mirror = workload.mirror?.(machine.name, scene);
    const isThere = this.#mirrors.some(
      (each) => each.machine === machine && equalBytes(each.genesisHash, genesisHash),
    );
    if (mirror === undefined || isThere) return;
    this.#mirrors.push(new MirrorWatch(this, { machine, genesisHash, mirror }));
  }

  get mirrors(): readonly MirrorWatch[] {
    return this.#mirrors;
  }

  /** A node deletes a store a month after it has left. It relies on receipts, which a lost disk makes untrue. */
  #noteDeletion(machine: Machine, id: StoreId): void {
    for (const { genesisHash } of this.stores.values()) {
      const watch = this.watchOf(machine, genesisHash);
      if (watch === undefined || !equalBytes(storeIdOf(genesisHash), id)) continue;
      this.tell(machine, "deletes a store");
      this.#logsOf(machine).delete(bytesKey(genesisHash));
      this.authors.mayFork(machine.key);
      if (hasLosses(this.plan) || this.plan.liarCount > 0) this.#excuse(bytesKey(genesisHash), watch);
    }
  }

  #couldBeTold(storeKey: string, id: string): boolean {
    if (this.network.isCut) return false;
    return this.honest.some((machine) => {
      return (
        machine.node !== undefined && this.#logsOf(machine).get(storeKey)?.durable.ids.includes(id) === true
      );
    });
  }

  #excuse(key: string, watch: LogWatch, lost?: Machine): void {
    const others = [...this.#logs].flatMap(([machine, logs]) => {
      const isLost = machine === lost || machine.isGone || this.isLiar(machine);
      const log = isLost ? undefined : logs.get(key);
      return log === undefined || log.isDamaged ? [] : [new Set(log.durable.ids)];
    });
    const gone = new Set(watch.ids.filter((id) => !others.some((ids) => ids.has(id))));
    for (const id of gone) this.acknowledged.get(key)?.delete(id);
    this.authors.forget(gone);
  }

  /** If a label ends with the name of a machine, the event affects only that machine. */
  #touchedBy(label: string): readonly Machine[] {
    const known = this.#touched.get(label);
    if (known !== undefined) return known;
    const machine = this.machines.find(({ name }) => label.endsWith(` ${name}`));
    const touched = machine === undefined ? this.machines : [machine];
    this.#touched.set(label, touched);
    return touched;
  }

  #checkBounds(): void {
    for (const machine of this.machines) {
      for (const store of machine.stores()) {
        const { count } = store.replica.floating;
        if (count > FLOATING_COUNT_MAX) {
          throw new Violation(
            "bounds",
            `${machine.name} holds ${count} floating intentions, which is too many`,
          );
        }
      }
    }
    const held = this.network.mostHeldBytes();
    if (held > CHANNEL_BYTES_MAX)
      throw new Violation("bounds", `a channel buffers ${held} bytes, which is too many`);
  }

  #logsOf(machine: Machine): Map<string, LogWatch> {
    let logs = this.#logs.get(machine);
    if (logs === undefined) this.#logs.set(machine, (logs = new Map()));
    return logs;
  }

  #newWatch(machine: Machine, storeKey: string, durable?: Durable): LogWatch {
    const { authors } = this;
    const onRedated = (before: string, after: string) => {
      this.trace.count("writes dated again");
      const acknowledged = this.acknowledged.get(storeKey);
      const by = acknowledged?.get(before);
      acknowledged?.delete(before);
      if (by !== undefined) acknowledged?.set(after, by);
    };
    const options = { machine: machine.name, self: bytesKey(machine.key), authors, onRedated };
    return new LogWatch(options, durable);
  }

  #addMachine(copyOf?: Machine): Machine {
    const name = `m${this.machines.length}`;
    const machine: Machine = new Machine({
      name,
      scheduler: this.queue,
      network: this.network,
      random: this.random.fork(name),
      types: this.workloads.map(({ type }) => type),
      olderTypes: this.workloads.map(({ type, older }) => older ?? type),
      isUpdated: copyOf?.isUpdated ?? !(this.plan.outdated ?? []).includes(this.machines.length),
      ...(copyOf && { signer: copyOf.signer }),
      onDeleted: (id) => this.#noteDeletion(machine, id),
      onChannel: (channel) => {
        if (this.hasChurn) watchLeaks(machine, channel, (violation) => this.fail(violation));
      },
    });
    machine.clockError.skippedMs = this.#skippedMs;
    this.machines.push(machine);
    if (this.isLiar(machine)) this.authors.isLiar(machine.key);
    return machine;
  }
}

const storeKeys = new WeakMap<Store, string>();

/** Cached, because each step checks stores. */
function storeKeyOf(store: Store): string {
  let key = storeKeys.get(store);
  if (key === undefined) storeKeys.set(store, (key = bytesKey(store.genesisHash)));
  return key;
}

/** Whether the error was caused by a programming error, even if it was wrapped in a declared one. */
function hasBugAsCause(error: unknown): boolean {
  if (!(error instanceof Error)) return false;
  return error instanceof TypeError || error instanceof ReferenceError || hasBugAsCause(error.cause);
}
