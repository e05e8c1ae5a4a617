/**
 * The files that the writers of one team have asked the keeper to keep (encryption.md §6). Service.
 *
 * The keeper cannot see references, and a writer must not be able to erase content. So only an admin's snapshot frees a file:
 * its list lacks the file, and was made after the last request. The file then stops counting. It goes when no archive from before
 * that is left, and no write that the snapshot has missed can need it.
 */
import { fileKeyOf, type StoreHost } from "@lattice/files";
import { decodeOps, type Store } from "@lattice/kernel";
import { FILES_PART } from "@lattice/kernel/internal";
import {
  bytesKey,
  decodeFileRef,
  FILE_REF_BYTES,
  hlcToMs,
  idTimestamp,
  readSeqBe,
  toHex,
  type FileRef,
  type PubKey,
  type StoreId,
} from "@lattice/model";
import type { NodeFeature, NodeParts } from "@lattice/node/internal/keeper";
import type { Storage } from "@lattice/storage";
import { FILE_GRACE_MS, SWEEP_MS, WRITE_LAG_MS } from "../limits.ts";
import type { Quota } from "./quota.ts";
import { bytesOf, DepositTable, type Deposit } from "./deposit-table.ts";

const TIME_BYTES = 8;

interface FileList {
  readonly listedMs: number;
  readonly keys: ReadonlySet<string>;
}

type DepositsParts = Pick<NodeParts, "catalog" | "clock" | "files" | "pruning">;

interface DepositsPorts {
  readonly storage: Storage;
  readonly quota: Quota;
  readonly onDamage: (text: string) => void;
  /** Called for the first file that there is no room for. */
  readonly onUnfit?: (bytes: number) => void;
  /** Whether recent damage may have taken a deposit or a file. Nothing is freed then, because a writer may ask again. */
  readonly isRecentlyDamaged: () => boolean;
}

export class Deposits implements NodeFeature {
  readonly #parts: DepositsParts;
  readonly #storage: Storage;
  readonly #quota: Quota;
  readonly #onDamage: (text: string) => void;
  readonly #isRecentlyDamaged: DepositsPorts["isRecentlyDamaged"];
  #onUnfit: DepositsPorts["onUnfit"];
  /** They outlast a switch, which opens a new `Store`. */
  readonly #tables = new Map<string, DepositTable>();
  readonly #maintainedMs = new WeakMap<Store, number>();

  constructor(parts: DepositsParts, { storage, quota, onDamage, onUnfit, isRecentlyDamaged }: DepositsPorts) {
    this.#onUnfit = onUnfit;
    this.#isRecentlyDamaged = isRecentlyDamaged;
    this.#onDamage = onDamage;
    this.#parts = parts;
    this.#storage = storage;
    this.#quota = quota;
  }

  hostOf(store: Store): Partial<StoreHost> {
    const table = this.#tableOf(store.id);
    return {
      references: () => table.files,
      isSettled: () => store.isOpen && !this.#isRecentlyDamaged(),
      fetchMode: () => "always",
      take: (peer, file) => this.#take(store, peer, file),
      // A member that still needs the file then asks again.
      isFreeing: (key) => table.files.get(key)?.unlistedMs !== undefined,
      onDamage: () => this.#onDamage(`a part of a file of store ${toHex(store.id)} is damaged or gone`),
    };
  }

  /** Whether files wait for their deletion. */
  get hasLeftovers(): boolean {
    return this.#tables.values().some(({ unlistedBytes }) => unlistedBytes > 0);
  }

  /** The number of files whose content is not all here. */
  async lackedCount(): Promise<number> {
    let count = 0;
    for (const store of this.#parts.catalog.open()) {
      if (this.#tableOf(store.id).files.size === 0) continue;
      const { files } = await (await this.#parts.files!.of(store)).status();
      count += files.filter(({ isHere }) => !isHere).length;
    }
    return count;
  }

  /** A switch may have freed files. */
  onReopened(store: Store): Promise<void> {
    return this.#maintain(store);
  }

  async onTick(): Promise<void> {
    const { catalog, clock } = this.#parts;
    for (const store of catalog.open()) {
      if (Math.abs(clock.now() - (this.#maintainedMs.get(store) ?? -Infinity)) < SWEEP_MS) continue;
      this.#maintainedMs.set(store, clock.now());
      await this.#maintain(store);
    }
  }

  async #take(store: Store, peer: PubKey, file: FileRef): Promise<boolean> {
    if (store.roster.can(peer, "write")) return await this.keep(store, file);
    return this.#tableOf(store.id).files.has(fileKeyOf(file));
  }

  /** Returns false if there is no room. A file counts from the request on, so that no transfer can exceed the quota. */
  async keep(store: Store, { hash, size }: FileRef): Promise<boolean> {
    const table = this.#tableOf(store.id);
    const file = { hash: hash.slice(), size };
    const known = table.files.get(fileKeyOf(file));
    if (known === undefined && bytesOf(file) > this.#quota.roomBytes) {
      this.#onUnfit?.(Number(size));
      this.#onUnfit = undefined;
      return false;
    }
    table.noteRequest(file, this.#parts.clock.now());
    this.#quota.setFileBytes(store.id, table.bytes, table.unlistedBytes);
    // The member may give up its copy after the answer.
    if (known === undefined || known.unlistedMs !== undefined) await table.flush();
    return true;
  }

  async #maintain(store: Store): Promise<void> {
    const { clock } = this.#parts;
    const table = this.#tableOf(store.id);
    if (table.files.size === 0) return;
    const files = await this.#parts.files!.of(store);
    const delivered = new Set((await files.entrusted()).map(({ file }) => fileKeyOf(file)));
    if (!store.isOpen) return;
    const list = this.#listIn(store);
    this.#markUnlisted(table, list);
    const writtenMs = table.unlistedBytes > 0 ? firstWriteMs(store) : 0;
    const isUnneeded = (askedMs: number): boolean =>
      list.listedMs - askedMs > FILE_GRACE_MS ||
      (clock.now() - askedMs > FILE_GRACE_MS && writtenMs > Math.max(list.listedMs, askedMs + WRITE_LAG_MS));
    const archivedMs = store.place?.archives?.list()[0] ?? Infinity;
    const isOver = ({ file, askedMs, unlistedMs }: Deposit): boolean =>
      ((unlistedMs ?? Infinity) < archivedMs && isUnneeded(askedMs)) ||
      (!delivered.has(fileKeyOf(file)) && clock.now() - askedMs > FILE_GRACE_MS);
    const over = this.#isRecentlyDamaged() ? [] : [...table.files.values()].filter(isOver);
    for (const { file } of over) table.remove(file);
    this.#quota.setFileBytes(store.id, table.bytes, table.unlistedBytes);
    await table.flush();
    if (over.length > 0) await files.free();
  }

  #markUnlisted(table: DepositTable, { listedMs, keys }: FileList): void {
    for (const [key, deposit] of table.files) {
      const isFreed = !keys.has(key) && listedMs > deposit.askedMs;
      if (isFreed !== (deposit.unlistedMs !== undefined))
        table.put({ ...deposit, unlistedMs: isFreed ? this.#parts.clock.now() : undefined });
    }
  }

  /** A checkpoint that goes back has an old list, or none. */
  #listIn(store: Store): FileList {
    const { snapshot } = store.history;
    const checkpoint = this.#parts.pruning.checkpoint(store, snapshot?.ref.name);
    const rows = checkpoint?.counts === true ? Array.from(snapshot!.rowsOf(FILES_PART), ([key]) => key) : [];
    const time = rows.find(({ length }) => length === TIME_BYTES);
    return {
      listedMs:
        time === undefined ? -Infinity : Math.min(readSeqBe(time), hlcToMs(idTimestamp(checkpoint!.id))),
      keys: new Set(
        rows.filter(({ length }) => length === FILE_REF_BYTES).map((row) => fileKeyOf(decodeFileRef(row))),
      ),
    };
  }

  #tableOf(id: StoreId): DepositTable {
    let table = this.#tables.get(bytesKey(id));
    if (table === undefined) this.#tables.set(bytesKey(id), (table = new DepositTable(this.#storage, id)));
    this.#quota.setFileBytes(id, table.bytes, table.unlistedBytes);
    return table;
  }
}

/** The date of the earliest write that the snapshot does not cover. */
function firstWriteMs({ history }: Store): number {
  for (const batch of history.local.inIdOrder()) {
    const write = batch.find((intention) => decodeOps(intention)?.op.oneofKind === "app");
    if (write !== undefined) return hlcToMs(write.timestamp);
  }
  return Infinity;
}
