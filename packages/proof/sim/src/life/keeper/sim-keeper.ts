/** A real keeper on a simulated machine. It shows what is really on its disk. */
import { Keeper, makeToken, TEAM_TABLES, type KeeperDisk, type TeamRecord } from "@lattice/keeper";
import type { StorePlace } from "@lattice/kernel";
import {
  formatStoreId,
  LatticeError,
  SEED_BYTES,
  signerFromSeed,
  type Signer,
  type StoreId,
} from "@lattice/model";
import { ClockError, SimClock } from "../../sim-clock.ts";
import { SimBlobs } from "../../disk/sim-blobs.ts";
import { SimDisk, type DiskImage } from "../../disk/sim-disk.ts";
import { simPlace } from "../../disk/sim-place.ts";
import type { MachineOptions } from "../../machine.ts";
import { isInArchive, isInLog, type Holder, type Written } from "../holder.ts";
import { Wiretap } from "./wiretap.ts";

type SimKeeperOptions = Pick<MachineOptions, "scheduler" | "network" | "random"> & { readonly name?: string };
type Bars = ReturnType<ReturnType<KeeperDisk["barsOf"]>["read"]>;
type Records = ReadonlyMap<string, TeamRecord>;

interface Process {
  readonly clock: SimClock;
  keeper: Keeper | undefined;
}

export class SimKeeper implements Holder {
  readonly #options: SimKeeperOptions;
  readonly #tokenKey: Signer;
  #records: Records = new Map();
  #backup: { readonly image: DiskImage; readonly records: Records } | undefined;
  /** By team. They reach the backup at once. */
  #bars = new Map<string, Bars>();
  /** The places that each team has opened. */
  readonly #places = new Map<string, Set<StoreId>>();
  #process: Process | undefined;
  #addresses: readonly string[] = [];
  #lives = 0;
  #grantCount = 0;

  readonly name: string;
  readonly isLeaving = false;
  readonly signer: Signer;
  readonly disk: SimDisk;
  readonly blobs: SimBlobs;
  readonly clockError = new ClockError();
  readonly wiretap: Wiretap;
  /** What it has logged as a warning. */
  readonly warnings: string[] = [];

  constructor(options: SimKeeperOptions) {
    const { scheduler, random } = options;
    this.#options = options;
    this.name = options.name ?? "keeper";
    this.signer = signerFromSeed(random.fork("key").bytes(SEED_BYTES));
    this.#tokenKey = signerFromSeed(random.fork("token key").bytes(SEED_BYTES));
    this.disk = new SimDisk({ scheduler, random: random.fork("disk"), owner: this.name });
    this.blobs = new SimBlobs(this.disk);
    this.wiretap = new Wiretap(random.fork("wiretap"));
  }

  get isOn(): boolean {
    return this.#process !== undefined;
  }

  /** Each one is later than those before it. */
  token(
    quotaBytes: number,
    { isForged = false, isExpired = false, account = "team", untilMs = Number.MAX_SAFE_INTEGER } = {},
  ): string {
    const expiresMs = isExpired ? 1 : untilMs;
    const grant = { account, quotaBytes, teamCountMax: 1, issuedMs: ++this.#grantCount, expiresMs };
    const address = { identity: this.signer.publicKey, addresses: this.#addresses };
    return makeToken(address, { grant, tokenKey: isForged ? this.signer : this.#tokenKey });
  }

  /** Its identity and addresses, without a grant. */
  address(): string {
    return makeToken({ identity: this.signer.publicKey, addresses: this.#addresses });
  }

  start(): void {
    if (this.#process !== undefined) return;
    const { scheduler, network, random } = this.#options;
    const process: Process = {
      clock: new SimClock({ scheduler, error: this.clockError, owner: this.name }),
      keeper: undefined,
    };
    const transport = network.attach(this.name, this.signer.publicKey);
    this.#process = process;
    this.#addresses = transport.addresses();
    process.keeper = new Keeper({
      disk: this.#diskFor(() => this.#process === process),
      transport: this.wiretap.around(transport),
      signer: this.signer,
      tokenKey: this.#tokenKey.publicKey,
      clock: process.clock,
      random: random.fork(`life ${++this.#lives}`),
      log: (level, text, fields) =>
        void (
          level === "warn" &&
          this.#process === process &&
          this.warnings.push(`${text} ${JSON.stringify(fields)}`)
        ),
    });
  }

  async stop(): Promise<void> {
    const process = this.#process;
    await process?.keeper!.close();
    if (this.#process === process) this.#end({ machine: false });
  }

  losePower(): void {
    this.#end({ machine: true });
    this.blobs.losePower();
  }

  loseDisk(): void {
    this.losePower();
    this.disk.wipe();
    this.blobs.wipe();
    this.#records = new Map();
    if (this.#backup === undefined) this.#bars = new Map();
  }

  /** It must be off. The backup has no files. */
  backUp(): void {
    this.#backup = { image: this.disk.image(), records: this.#records };
  }

  /** Goes back to its backup. Without one, the disk stays empty. */
  rollBack(): void {
    this.loseDisk();
    if (this.#backup === undefined) return;
    this.disk.restore(this.#backup.image);
    this.#records = this.#backup.records;
  }

  /** Both run afterwards. */
  copyAfterPowerFailure(network: SimKeeperOptions["network"]): SimKeeper {
    const copy = new SimKeeper({ ...this.#options, network });
    this.losePower();
    copy.disk.copyFrom(this.disk);
    copy.blobs.copyFrom(this.blobs);
    copy.#records = this.#records;
    copy.#bars = new Map(this.#bars);
    copy.clockError.skippedMs = this.clockError.skippedMs;
    for (const each of [this, copy]) each.start();
    return copy;
  }

  hasWrite(write: Written): boolean {
    return isInLog(this.disk, `${formatStoreId(write.store.id)}/log`, write);
  }

  hasArchived(write: Written): boolean {
    return isInArchive(this.disk, write);
  }

  #end(how: { machine: boolean }): void {
    if (this.#process === undefined) return;
    this.#process.clock.stop();
    this.#process = undefined;
    this.#options.network.lose(this.name, how);
    this.disk.crash(how);
  }

  #diskFor(isAlive: () => boolean): KeeperDisk {
    const { disk, blobs } = this;
    const later = async (): Promise<void> => {
      await disk.sync();
      if (!isAlive()) throw new LatticeError("closed", "the process is dead");
    };
    const placeOf = (id: StoreId): StorePlace =>
      simPlace({ disk, isAlive, onDeleted: (each) => blobs.remove(each) }, id);
    return {
      records: () => [...this.#records.values()],
      has: (team) => disk.has(`meta-${team}`),
      write: (record) =>
        later().then(() => void (this.#records = new Map(this.#records).set(record.id, record))),
      open: (team) => ({
        inventory: disk.open(`meta-${team}`, TEAM_TABLES),
        placeOf: (id) => {
          this.#places.set(team, (this.#places.get(team) ?? new Set<StoreId>()).add(id));
          return placeOf(id);
        },
        blobsOf: (id) => blobs.storage(id, isAlive),
      }),
      check: async () => [],
      terms: { read: () => [], write: later },
      barsOf: (team) => ({
        read: () => this.#bars.get(team) ?? [],
        write: (bars) => later().then(() => void this.#bars.set(team, [...bars])),
      }),
      freeBytes: () => Infinity,
      remove: async (team) => {
        await later();
        this.#records = new Map([...this.#records].filter(([id]) => id !== team));
        disk.remove(`meta-${team}`);
        for (const id of this.#places.get(team) ?? []) placeOf(id).remove?.();
      },
    };
  }
}
