/** One member's machine, with a root store and a child that has a window. There is no node: deeds call the kernel. */
import {
  openStoreAt,
  type Offered,
  type OpenStoreAtOptions,
  type Store,
  type StorePlace,
} from "@lattice/kernel";
import { RootRoles } from "@lattice/kernel/internal";
import {
  archivesOf,
  Checkpoints,
  readCheckpoints,
  reviewArchive,
  withArchive,
  type ArchiveReview,
} from "@lattice/kernel/internal/pruning";
import { kvstore } from "@lattice/kvstore";
import { bytesKey, HybridClock, sha256, storeIdOf, type Signer } from "@lattice/model";
import type { StoreType } from "@lattice/store";
import { SimDisk, type DiskImage } from "../disk/sim-disk.ts";
import { simPlace } from "../disk/sim-place.ts";
import type { Prng } from "../prng.ts";
import type { Scheduler } from "../scheduler.ts";
import { ClockError, EPOCH_MS, SimClock } from "../sim-clock.ts";
import type { Write } from "./chronicle.ts";

export interface MemberOptions {
  readonly name: string;
  readonly signer: Signer;
  readonly scheduler: Scheduler;
  readonly random: Prng;
  readonly type: StoreType;
  readonly genesis: { readonly root: Offered; readonly child: Offered };
}

export interface Archive extends ArchiveReview {
  readonly name: number;
  /** Its latest writes that the store lacks now. */
  readonly lacked: ArchiveReview["tips"];
}

export class Member {
  readonly #options: MemberOptions;
  readonly name: string;
  readonly signer: Signer;
  readonly disk: SimDisk;
  readonly clockError = new ClockError();
  readonly roles = new RootRoles(() => this.root.system);
  #reviews = new Map<number, ArchiveReview>();
  /** The rest belongs to the present process. */
  clock!: SimClock;
  hlc!: HybridClock;
  place!: StorePlace;
  root!: Store;
  child!: Store;
  /** Every write that this disk has had, with a time at or before its first arrival. */
  had = new Map<Write, number>();
  backup: { readonly image: DiskImage; readonly had: ReadonlyMap<Write, number> } | undefined;
  /** Whether it ever went on from a backup or an empty disk. */
  hasLostDisk = false;
  /** Whether it has ever got writes only through a snapshot. */
  hasSkipped = false;

  constructor(options: MemberOptions) {
    this.#options = options;
    this.name = options.name;
    this.signer = options.signer;
    this.disk = new SimDisk({ ...options, owner: options.name });
  }

  async start(): Promise<void> {
    const { scheduler, name: owner, genesis } = this.#options;
    const clock = new SimClock({ scheduler, error: this.clockError, owner });
    const placeOf = ({ body }: Offered): StorePlace =>
      simPlace({ disk: this.disk, isAlive: () => this.clock === clock }, storeIdOf(sha256(body)));
    this.clock = clock;
    this.hlc = new HybridClock(clock);
    this.place = placeOf(genesis.child);
    this.#reviews = new Map();
    const root = { place: placeOf(genesis.root), type: kvstore, genesis: genesis.root };
    this.root = await openStoreAt({ ...this.#ports, ...root });
    await this.openChild();
  }

  async openChild(): Promise<void> {
    const { type, genesis } = this.#options;
    const { place, roles } = this;
    this.child = await openStoreAt({ ...this.#ports, place, type, roles, genesis: genesis.child });
    await this.child.reconsider({ rolesChanged: true });
  }

  /** Ends the process at once. Its calls never return. */
  crash(how: { machine: boolean }): void {
    this.clock.stop();
    this.clock = undefined!;
    this.disk.crash(how);
  }

  checkpoints(): Checkpoints {
    return readCheckpoints(this.root.replica).get(bytesKey(this.child.genesisHash)) ?? new Checkpoints();
  }

  /** Oldest first. */
  async archives(): Promise<Archive[]> {
    const archives = archivesOf(this.place);
    const all: Archive[] = [];
    for (const name of archives.list()) {
      const review =
        this.#reviews.get(name) ??
        (await withArchive(archives, name, (archive) => reviewArchive(archive, [])));
      this.#reviews.set(name, review);
      all.push({ ...review, name, lacked: review.tips.filter((tip) => !this.child.history.holds(tip)) });
    }
    return all;
  }

  get #ports(): Omit<OpenStoreAtOptions<unknown>, "place" | "type"> {
    const { signer, clock, hlc } = this;
    const { random, scheduler } = this.#options;
    return { signer, clock, hlc, random, othersNow: () => EPOCH_MS + scheduler.nowMs };
  }
}
