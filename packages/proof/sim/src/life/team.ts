/** The people of a simulated team, their network and their time. */
import type { LatticeClient } from "@lattice/api";
import { equalBytes, LatticeError, type IntentionId } from "@lattice/model";
import { MINUTE_MS } from "@lattice/model/internal/time-units";
import type { Arena, Victim } from "../byzantine/arena.ts";
import { watchDials } from "../checks/dial-watch.ts";
import { SimNetwork } from "../network/sim-network.ts";
import { Prng } from "../prng.ts";
import { EventQueue, settled } from "../scheduler.ts";
import { EPOCH_MS } from "../sim-clock.ts";
import { Trace, type TimelineEntry } from "../trace.ts";
import { Violation } from "../violation.ts";
import type { KnownInvite } from "./invites/known-invite.ts";
import type { Holder } from "./holder.ts";
import { SimKeeper } from "./keeper/sim-keeper.ts";
import { DataModel, type Item, type KnownStore } from "./data-model.ts";
import type { LifePlan } from "./life-plan.ts";
import type { MemberChange, Removal } from "./member-change.ts";
import { Person, type User } from "./person.ts";

const NAMES = ["ann", "ben", "cara", "dan"];
/** No command may take longer. */
const STUCK_MS = 10 * MINUTE_MS;

/** A chain of exports, the full one first. */
export interface Backup {
  readonly files: readonly (readonly Uint8Array[])[];
  /** What it claims to contain. */
  readonly items: readonly Item[];
}

export interface LifeFigures {
  readonly stepCount: number;
  readonly counts: ReadonlyMap<string, number>;
}

export interface LifeOutcome extends LifeFigures {
  readonly traceHash: string;
  readonly violation: Violation | undefined;
  readonly timeline: readonly TimelineEntry[];
}

export class Team implements Arena {
  readonly queue = new EventQueue();
  readonly trace: Trace;
  readonly random: Prng;
  readonly network: SimNetwork;
  /** One for each machine that is in use. */
  readonly people: Person[];
  /** Set if the stores are encrypted. */
  readonly keeper: SimKeeper | undefined;
  /** The device on which the owner works. */
  owner: Person;
  /** The device from which a member attacks the others. It also runs an honest node. */
  readonly liar: Person | undefined;
  /** They run beside the commands. */
  readonly attacks: Promise<void>[] = [];
  /** Devices that were wiped or lost for good. The store may still list them. */
  readonly discarded: Person[] = [];
  /** Whether users have phrases and several devices. */
  readonly hasPeople: boolean;
  readonly invites: KnownInvite[] = [];
  /** Promotions and readmissions. They are undone if a revocation cuts them. */
  readonly grants: MemberChange[] = [];
  /** Those that were acknowledged, and that nothing has undone. */
  removals: Removal[] = [];
  /** Devices of which a revocation may have cut some writes. */
  readonly suspects = new Set<Person>();
  readonly dataModel: DataModel;
  /** Whether its stores have rows instead of keys. */
  readonly hasRows: boolean;
  /** That of its new stores of rows. */
  readonly forgeries: { readonly cell: Pick<Item, "store" | "key" | "row">; readonly by: Person }[] = [];
  /** Whether most of its child stores have a window. */
  readonly hasWindows: boolean;
  /** What the owner has erased, with her last write in the root at that time. */
  readonly erasures = new Map<Item, { by: Person; id: IntentionId }>();
  /** The rows that somebody has tried to delete, with the items that they had. Nobody edits them again. */
  readonly deletedRows = new Map<string, readonly Item[]>();
  readonly backups: Backup[] = [];
  /** They were removed, or do not know of their readmission yet, so their writes may be cut. */
  readonly outsiders = new Set<Person>();
  /** Versions that were overwritten or deleted. */
  readonly replaced: Item[] = [];
  readonly destroyed = new Set<KnownStore>();
  /** Content that was damaged, and that its node should miss. */
  readonly damaged = new Map<Holder, Set<Item>>();
  /** Whether a disk, or a copy that was deleted by force, may be gone without everybody knowing. */
  hasHiddenLoss = false;
  /** Whether all nodes have been connected for a while, and nothing has changed since. */
  isCalm = false;
  /** The first rule that was broken. */
  violation: Violation | undefined;
  /** Lets a world see every state that a node passes through. */
  afterStep: (() => void) | undefined;
  #skippedMs = 0;
  #strangerCount = 0;

  constructor(plan: LifePlan, options: { keepsTimeline: boolean }) {
    this.trace = new Trace(options);
    this.random = new Prng(BigInt(`0x${plan.seed}`));
    const { queue: scheduler, trace } = this;
    const onDial = watchDials(scheduler, (violation) => this.fail(violation));
    this.network = new SimNetwork({ scheduler, random: this.random.fork("network"), trace, onDial });
    this.people = NAMES.slice(0, plan.roles.length + 1).map((name) => this.#newPerson(name));
    this.owner = this.people[0]!;
    this.hasPeople = plan.people !== undefined;
    this.liar = plan.hasLiar === true ? this.people.at(-1) : undefined;
    this.hasRows = plan.hasRows === true;
    this.hasWindows = plan.hasWindows === true;
    this.keeper = plan.isEncrypted
      ? new SimKeeper({ scheduler, network: this.network, random: this.random.fork("keeper's machine") })
      : undefined;
    this.dataModel = new DataModel(() => this.holders);
  }

  get holders(): Holder[] {
    return [...this.people, ...(this.keeper === undefined ? [] : [this.keeper])];
  }

  get honest(): Victim[] {
    const { keeper, liar } = this;
    const machines: Victim[] = this.people
      .filter(({ user }) => user !== liar?.user)
      .map(({ machine }) => machine);
    if (keeper === undefined) return machines;
    return [
      ...machines,
      { name: keeper.name, key: keeper.signer.publicKey, node: undefined, storeOf: () => undefined },
    ];
  }

  /** Empty for the default. */
  get storeType(): string {
    return this.hasRows ? "core:rows" : "";
  }

  get wallMs(): number {
    return EPOCH_MS + this.#skippedMs + this.queue.nowMs;
  }

  /** An empty node that is about to join as a new user, whose writes may be cut. */
  async newcomer(kind: string): Promise<Person> {
    const person = this.#newPerson(`${kind}${++this.#strangerCount}`);
    this.outsiders.add(person);
    return await this.#add(person);
  }

  /** Somebody with a new identity and an empty node. */
  async stranger(): Promise<Person> {
    const person = this.#newPerson(`guest${++this.#strangerCount}`);
    await person.start();
    return person;
  }

  /** An empty node that is about to join as a device of the user. */
  async newDevice(user: User): Promise<Person> {
    const device = this.#newPerson(`${user.devices[0]!.name}${user.devices.length + 1}`);
    device.user = user;
    user.devices.push(device);
    return await this.#add(device);
  }

  async #add(device: Person): Promise<Person> {
    this.people.push(device);
    await device.start();
    await device.client!.node.setName({ name: device.name });
    return device;
  }

  /** The device is gone for good. If the owner has worked on it, she goes on with `heir`. */
  discard(device: Person, { heir }: { heir?: Person } = {}): void {
    if (!this.people.includes(device)) return;
    this.tell(device, "is gone for good");
    device.loseDisk();
    this.people.splice(this.people.indexOf(device), 1);
    this.discarded.push(device);
    this.outsiders.delete(device);
    this.damaged.delete(device);
    if (this.owner === device) this.owner = heir!;
    this.excuseLoss();
  }

  /** An empty node with a person's identity. It reaches nobody, so it does not disturb the original. */
  async double({ name }: Person, network = this.otherNetwork()): Promise<Person> {
    const person = this.#newPerson(name, network);
    await person.start();
    return person;
  }

  /** No machine is attached to it. */
  otherNetwork(): SimNetwork {
    const { queue: scheduler, trace } = this;
    return new SimNetwork({ scheduler, random: this.random.fork("no network"), trace });
  }

  /** Undefined for a key that a liar has admitted. */
  holderOf(key: Uint8Array): Holder | undefined {
    if (this.keeper !== undefined && equalBytes(this.keeper.signer.publicKey, key)) return this.keeper;
    return [...this.people, ...this.discarded].find(({ machine }) => equalBytes(machine.key, key));
  }

  fail(error: unknown): void {
    this.violation ??=
      error instanceof Violation ? error : new Violation("exception", String((error as Error)?.stack));
  }

  /** Call this once, in the end. */
  outcome(): LifeOutcome {
    const { violation, trace, queue } = this;
    if (violation !== undefined) this.tell(undefined, `VIOLATION ${violation.message}`);
    const { counts, timeline } = trace;
    return { traceHash: trace.digest(), stepCount: queue.stepCount, violation, counts, timeline };
  }

  tell(who: { readonly name: string } | undefined, text: string): void {
    this.trace.tell(this.queue.nowMs, who?.name ?? "all", text);
  }

  /** Runs the simulation until the work has ended. */
  async finish<T>(work: Promise<T>, withinMs = STUCK_MS): Promise<T> {
    const state = { isOver: false };
    const ending = work.finally(() => (state.isOver = true));
    // It is awaited after the loop.
    ending.catch(() => undefined);
    const endMs = this.queue.nowMs + withinMs;
    await settled();
    while (!state.isOver) {
      const label = await this.queue.step();
      this.afterStep?.();
      if (this.violation !== undefined) throw this.violation;
      if (label === undefined || this.queue.nowMs > endMs)
        throw new Violation("stuck", "a command does not end");
      this.trace.note(this.queue.nowMs, label);
    }
    return await ending;
  }

  pause(ms: number): Promise<void> {
    return new Promise((resolve) => void this.queue.after(ms, "pause", resolve));
  }

  /** Moves the date forward. All machines must be off. */
  skipTime(ms: number): void {
    this.#skippedMs += ms;
    for (const { machine } of this.people) machine.clockError.skippedMs = this.#skippedMs;
    if (this.keeper !== undefined) this.keeper.clockError.skippedMs = this.#skippedMs;
  }

  /** Returns the reply, or the error if the node may refuse like that. Undefined if the node is down or dies. */
  async ask<T>(
    person: Person,
    what: string,
    call: (client: LatticeClient) => Promise<T>,
  ): Promise<T | LatticeError | undefined> {
    const { client, death } = person;
    if (client === undefined) return undefined;
    const calling = call(client).catch((error: unknown) =>
      person.client === client ? declared(error, `${person.name}: ${what}`) : undefined,
    );
    const reply = await Promise.race([calling, death.promise]);
    const isRefused = reply instanceof LatticeError;
    this.tell(person, `${what}: ${isRefused ? reply.message : reply === undefined ? "interrupted" : "ok"}`);
    if (reply !== undefined) this.trace.count(`${isRefused ? "refused" : "done"} ${what.split(" ")[0]}`);
    return reply;
  }

  /** Call this after an accident or `--force`. Retires what was lost in it. */
  excuseLoss(): void {
    const orphans = new Set(this.dataModel.orphans());
    this.dataModel.retire((item) => orphans.has(item));
    this.hasHiddenLoss = true;
  }

  #newPerson(name: string, network = this.network): Person {
    const { queue: scheduler } = this;
    const person = new Person({
      name,
      scheduler,
      network,
      random: this.random.fork(name),
    });
    person.machine.clockError.skippedMs = this.#skippedMs;
    return person;
  }
}

export function isDone<T>(reply: T | LatticeError | undefined): reply is T {
  return reply !== undefined && !(reply instanceof LatticeError);
}

/** A command that meets a full disk may have done a part of its work. */
export function isRefusal(reply: unknown): boolean {
  return reply instanceof LatticeError && reply.code !== "disk-full";
}

function declared(error: unknown, what: string): LatticeError {
  if (error instanceof Violation) throw error;
  const known = LatticeError.from(error);
  if (known.code !== "internal" && known.code !== "corrupt") return known;
  throw new Violation("error", `${what} failed with ${String(((known.cause ?? error) as Error).stack)}`);
}
