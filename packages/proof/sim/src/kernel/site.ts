/**
 * One disk with a copy of the root and its child. Several devices share it, as if they were always in sync, because a copy for each
 * would make a plan many times slower. All of them write to the root. They take turns at the child, which has the identity and the
 * keys of the device that is *seated*. There is no node: deeds call the kernel.
 */
import { decodeOps, openStoreAt, type Offered, type Store, type StorePlace } from "@lattice/kernel";
import { agreementOps, lockedWrites, openPayload, RootRoles, Roster, unlock } from "@lattice/kernel/internal";
import type { RootCipher } from "@lattice/keyring";
import { kvstore } from "@lattice/kvstore";
import { HybridClock, sha256, signIntention, storeIdOf, type Clock, type Signer } from "@lattice/model";
import { chainEndOf, signChain, systemStep, type Step } from "@lattice/node/internal/people";
import type { StoreType } from "@lattice/store";
import { isLevel } from "@lattice/systemstore";
import { SimDisk, type DiskImage } from "../disk/sim-disk.ts";
import { simPlace } from "../disk/sim-place.ts";
import type { Prng } from "../prng.ts";
import type { Scheduler } from "../scheduler.ts";
import { ClockError, SimClock } from "../sim-clock.ts";
import { Violation } from "../violation.ts";
import type { Chronicle, Write } from "./chronicle.ts";
import { signerOf, type Key } from "./key.ts";

export interface Stage {
  readonly queue: Scheduler;
  /** It is always right. */
  readonly clock: Clock;
  readonly random: Prng;
  readonly chronicle: Chronicle;
  readonly geneses: { readonly root: Offered; readonly child: Offered };
  /** The type of the child, without a cipher. */
  readonly type: StoreType;
  /** Undefined unless the child is encrypted. */
  cipherOf(device: Key): RootCipher | undefined;
}

export interface Backup extends Pick<Site, "device" | "had"> {
  readonly image: DiskImage;
}

export class Site {
  readonly #stage: Stage;
  /** The head of the root when the child last read its roles and keys. */
  #followed: unknown;
  readonly name: string;
  readonly disk: SimDisk;
  readonly clockError = new ClockError();
  readonly roles = new RootRoles(() => this.root.system);
  /** The devices that have switched this copy to a checkpoint. */
  readonly switchers = new Set<Key>();
  device: Key;
  /** Every write to the child that this disk has had, with a time at or before its first arrival. */
  had = new Map<Write, number>();
  backup: Backup | undefined;
  /** Whether it ever went on from a backup or an empty disk. */
  hasLostDisk = false;
  /** Whether it has ever got writes only through a snapshot. */
  hasSkipped = false;
  /** The rest belongs to the present process. */
  clock!: SimClock;
  hlc!: HybridClock;
  root!: Store;
  child!: Store;

  constructor(stage: Stage, { name, device }: { name: string; device: Key }) {
    this.#stage = stage;
    this.name = name;
    this.device = device;
    this.disk = new SimDisk({ scheduler: stage.queue, random: stage.random, owner: name });
  }

  get cipher(): RootCipher | undefined {
    return this.#stage.cipherOf(this.device);
  }

  async start(): Promise<void> {
    const { queue: scheduler, geneses } = this.#stage;
    this.clock = new SimClock({ scheduler, error: this.clockError, owner: this.name });
    this.hlc = new HybridClock(this.clock);
    this.root = await this.#open(geneses.root, { type: kvstore, signer: signerOf(this.name) });
    // The site's own key is not a member, and writes nothing.
    this.root.gate.set("not-writer", undefined);
    await this.openChild();
  }

  async openChild(): Promise<void> {
    const { type, geneses } = this.#stage;
    const options = {
      type: this.cipher?.typeOf(type) ?? type,
      signer: this.device.signer,
      roles: this.roles,
    };
    const child = await this.#open(geneses.child, options);
    // As on a node, checkpoints wait for the locked writes of present writers.
    child.gate.set("locked", () =>
      Iterator.from(lockedWrites(child)).some(({ author }) => child.roster.can(author, "write"))
        ? { kind: "locked", authors: ["a writer"] }
        : undefined,
    );
    this.child = child;
    this.#followed = undefined;
    await this.settle();
  }

  /** Ends the process at once. Its calls never return. */
  crash(how: { machine: boolean }): void {
    this.clock.stop();
    this.clock = undefined!;
    this.disk.crash(how);
  }

  /** Opens the child as another device. Returns false if that lacks the key of the snapshot. */
  async seat(device: Key): Promise<boolean> {
    if (device === this.device) return true;
    const { child, cipher: before } = this;
    const cipher = this.#stage.cipherOf(device);
    const { snapshot } = child.history;
    const isLocked = ({ table }: { table: string }, at: number): boolean =>
      table.startsWith("app/") && cipher!.isLocked(snapshot!.part(at + 1));
    if (cipher !== undefined && snapshot?.manifest.parts.some(isLocked)) return false;
    await child.history.unsent.releaseAll();
    await child.close();
    // The state must not show what only the previous device can read.
    if (before?.keyring.all().some(({ id }) => !cipher!.keyring.get(id))) child.place!.removeState();
    this.device = device;
    await this.openChild();
    // Opening restarts the wait for lost writes of its own, which a device that runs all the time would have ended.
    this.child.ownChain.giveUpParents();
    return true;
  }

  /** Lets the child catch up with the members and the keys. */
  async settle(): Promise<void> {
    const { root, child } = this;
    const isBehind = root.log.head !== this.#followed;
    this.#followed = root.log.head;
    if (isBehind) await child.reconsider({ rolesChanged: true });
    for (const { state } of [root, child]) await state!.rebuilt();
    if (isBehind && (await unlock(child))) await child.state!.rebuilt();
  }

  /** Signs ops for the root as an honest node does: after everything that it has, and citing its heads. */
  sign(signer: Signer, steps: readonly Step[]): Write[] {
    const { root } = this;
    const { clock, chronicle } = this.#stage;
    const end = { ...chainEndOf(root, signer.publicKey, clock.now()), grants: [...root.log.heads()] };
    return signChain(signer, steps, { storeId: root.id, end }).map((signed) => chronicle.add(signed));
  }

  async write(signer: Signer, steps: readonly Step[]): Promise<Write[]> {
    const writes = this.sign(signer, steps);
    await this.root.ingest(writes.map(({ signed }) => signed));
    return writes;
  }

  /** The root as a device sees it. The ops of one turn arrive together, so that the members are settled only once. */
  view(signer: Signer): Store {
    const { root } = this;
    let batch: { steps: Step[]; writes: Promise<Write[]> } | undefined;
    const flush = async (): Promise<Write[]> => {
      const { steps } = batch!;
      batch = undefined;
      const writes = await this.write(signer, steps);
      if (writes.every(({ intention }) => root.log.has(intention.id))) return writes;
      throw new Violation("sets", `${this.name} does not take the ops of a member`);
    };
    const submit = async (step: Step): Promise<Write["intention"]> => {
      batch ??= { steps: [], writes: Promise.resolve().then(flush) };
      const at = batch.steps.push(step) - 1;
      return (await batch.writes)[at]!.intention;
    };
    const own: Partial<Store> = {
      author: signer.publicKey,
      roster: new Roster(signer.publicKey, root.system, undefined),
      ingest: (chain) => root.ingest(chain.map((signed) => this.#stage.chronicle.add(signed).signed)),
      submitSystem: (op, options) => submit(systemStep(op, options?.cites)),
      raise: async (agreement) =>
        void (await Promise.all(agreementOps(agreement).map((op) => submit({ op })))),
    };
    return new Proxy(root, { get: (_, name): unknown => Reflect.get(name in own ? own : root, name) });
  }

  /** Tells the chronicle of the writes that the seated device has added to the child, and returns them. */
  noteWrites(): Write[] {
    const { chronicle } = this.#stage;
    const log: (Write | undefined)[] = chronicle.logOf(this.child);
    const covered = [...(chronicle.checkpointOf(this.child)?.covered.keys() ?? [])];
    return log.flatMap((known, at) => {
      if (known !== undefined) return [];
      const { signed, plain, isMerge } = this.ownWriteAt(at + 2);
      // With more heads than one write can cite, writes without an op come first. Each cites only some.
      const seen = new Set(isMerge ? [] : [...covered, ...(log.slice(0, at) as Write[])]);
      return (log[at] = chronicle.add(signed, { author: this.device, plain, seen }));
    });
  }

  ownWriteAt(wseq: number): { signed: Offered; plain: Uint8Array | undefined; isMerge: boolean } {
    const { intention, signature = signIntention(this.device.signer, intention.hash) } =
      this.child.log.at(wseq);
    const { op } = decodeOps(intention)!;
    const app = op.oneofKind === "app" && !isLevel(op.app.schema) ? op.app : undefined;
    const plain = app && openPayload(this.child.type, app, intention)?.payload;
    return { signed: { body: intention.body, signature }, plain, isMerge: op.oneofKind === undefined };
  }

  #open(genesis: Offered, options: { type: StoreType; signer: Signer; roles?: RootRoles }): Promise<Store> {
    const { disk, clock, hlc } = this;
    const { random, clock: others } = this.#stage;
    const isAlive = (): boolean => this.clock === clock;
    const place: StorePlace = simPlace({ disk, isAlive }, storeIdOf(sha256(genesis.body)));
    return openStoreAt({ ...options, place, genesis, clock, hlc, random, othersNow: () => others.now() });
  }
}
