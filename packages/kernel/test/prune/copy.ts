/** One device's copy of a child store with a window, which a test moves from snapshot to snapshot. */
import { kvstore, type KvStoreClient } from "@lattice/kvstore";
import { sha256, utf8 } from "@lattice/model";
import { checkpoint } from "@lattice/proto";
import type { Storage } from "@lattice/storage";
import type { StoreType } from "@lattice/store";
import { StoreHolder } from "../../../../test/harness/stores/store-holder.ts";
import { logOf } from "../../../../test/harness/stores/team.ts";
import type { Offered, Store } from "../../src/index.ts";
import type { SwitchOptions } from "../../src/prune/switch-store.ts";
import type { WriteSnapshotOptions } from "../../src/prune/write-snapshot.ts";
import { archivesOf, copiedSnapshot, switchStore, withArchive, writeSnapshot } from "../../src/pruning.ts";

type Type = StoreType<KvStoreClient>;
/** The manifest comes first. */
export type Parts = readonly Uint8Array[];

export class Copy {
  readonly device: StoreHolder;
  readonly #type: Type;
  readonly #genesis: Offered;
  store: Store<KvStoreClient>;
  /** What the last switch has lost. */
  lost: readonly string[] = [];

  private constructor(device: StoreHolder, type: Type, store: Store<KvStoreClient>) {
    this.device = device;
    this.#type = type;
    this.store = store;
    this.#genesis = logOf(store)[0]!;
  }

  /** Ann's copy of a new child, with a write for each letter. */
  static async create(
    keys: string,
    { type = kvstore, isEncrypted = false }: { type?: Type; isEncrypted?: boolean } = {},
  ) {
    const device = await StoreHolder.found("ann", { isEncrypted });
    return await new Copy(device, type, await device.createChild(type, { windowMs: 60_000 })).put(keys);
  }

  /** Another copy with the log so far: of a new writer, or of this device's backup. */
  async copyFor(name: string, type = this.#type): Promise<Copy> {
    const { device: own } = this;
    const device =
      name === own.name ? await new StoreHolder(name, own).open(own.all()[0]) : await own.admit(name);
    await device.pull(own);
    await this.store.reconsider();
    return await new Copy(device, type, await device.openChild(type, this.#genesis)).pull(this);
  }

  /** Writes each letter as a key, a second after the write before. */
  async put(keys: Iterable<string>, value = utf8("v")): Promise<this> {
    for (const key of keys) {
      this.device.clock.advance(1_000);
      await this.store.methods.put({ key: utf8(key), value });
    }
    return this;
  }

  async keys(): Promise<string> {
    const { entries } = await this.store.methods.list({});
    return entries.map(({ key }) => Buffer.from(key).toString()).join("");
  }

  async pull(other: Copy): Promise<this> {
    await this.store.ingest(logOf(other.store).slice(1));
    return this;
  }

  /** Removes a member, with a cut that keeps none of its writes here. */
  async cut({ device: other }: Copy, { isNamed = true } = {}): Promise<void> {
    const { device, store } = this;
    const member = other.signer.publicKey;
    await device.remove(other);
    await store.reconsider();
    const cut = {
      revocation: device.root.system.revocationsOf(member)!,
      tips: [],
      ...(isNamed && { member }),
    };
    await store.submitSystem({ oneofKind: "cut", cut });
    await store.state!.rebuilt();
  }

  /** By default, it covers the whole log. */
  async snapshot(options: Partial<WriteSnapshotOptions> = {}): Promise<Parts> {
    const parts: Uint8Array[] = [];
    const put = async (index: number, part: Uint8Array) => void (parts[index] = part);
    await writeSnapshot(this.store, { lastWseq: this.store.durableWseq, put, ...options });
    return parts;
  }

  async switchTo(parts: Parts, options: Partial<SwitchOptions> = {}): Promise<this> {
    const { store, device } = this;
    const source = copiedSnapshot(
      { name: sha256(parts[0]!), snapshot: sha256(parts[0]!) },
      (index) => parts[index]!,
    );
    const live = { store, close: () => store.close() };
    const { type, outerRoles: roles, author: self } = store;
    const { lost } = await switchStore(store.place!, device.random, {
      live,
      type,
      roles,
      self,
      clock: device.clock,
      source,
      ...options,
    });
    this.store = await device.openChild(this.#type, this.#genesis);
    this.lost = lost;
    return this;
  }

  async reopen(): Promise<this> {
    await this.store.close();
    this.store = await this.device.openChild(this.#type, this.#genesis);
    return this;
  }

  async prune(options: Partial<WriteSnapshotOptions> = {}): Promise<this> {
    return await this.switchTo(await this.snapshot(options));
  }

  get archives() {
    return archivesOf(this.store.place!);
  }

  inLastArchive<Result>(use: (archive: Storage) => Result | Promise<Result>): Promise<Result> {
    return withArchive(this.archives, this.archives.list().at(-1)!, use);
  }
}

export function tablesIn(parts: Parts): (checkpoint.SnapshotRows & { table: string })[] {
  const entries = checkpoint.Manifest.fromBinary(parts[0]!).parts;
  return entries.map(({ table }, at) => ({ table, ...checkpoint.SnapshotRows.fromBinary(parts[at + 1]!) }));
}

/** Returns a snapshot whose last part or manifest is changed. */
export function forged(
  parts: Parts,
  change: Partial<checkpoint.Manifest & checkpoint.SnapshotRows & { table: string }>,
): Parts {
  const { schema, layout, parts: entries } = checkpoint.Manifest.fromBinary(parts[0]!);
  const { table, keys, values, ...manifest } = { schema, layout, ...tablesIn(parts).at(-1)!, ...change };
  const last = checkpoint.SnapshotRows.toBinary({ keys, values });
  const changed = entries.with(-1, { table, hash: sha256(last), size: last.length });
  return parts.with(-1, last).with(0, checkpoint.Manifest.toBinary({ ...manifest, parts: changed }));
}
