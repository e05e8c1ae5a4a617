/**
 * The files that the writers of one team have asked the keeper to keep (encryption.md §6). Service.
 *
 * The keeper cannot see references, and a writer must not be able to erase content. So only an admin's snapshot frees a file:
 * its list lacks the file, was made a week after the last request, and no archive from before it is left.
 */
import { fileKeyOf, type StoreHost } from "@lattice/files";
import type { Store } from "@lattice/kernel";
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
  type Log,
  type PubKey,
  type StoreId,
} from "@lattice/model";
import type { NodeFeature, NodeParts } from "@lattice/node/internal/keeper";
import type { Storage } from "@lattice/storage";
import { FILE_GRACE_MS, SCRUB_MS, SWEEP_MS } from "../limits.ts";
import type { Quota } from "./quota.ts";
import { bytesOf, Shelf, type Deposit } from "./shelf.ts";

const TIME_BYTES = 8;

export class Deposits implements NodeFeature {
  readonly #parts: NodeParts;
  readonly #storage: Storage;
  readonly #quota: Quota;
  readonly #log: Log | undefined;
  /** They outlast a switch, which opens a new `Store`. */
  readonly #shelves = new Map<string, Shelf>();
  readonly #tendedMs = new WeakMap<Store, number>();

  constructor(
    parts: NodeParts,
    { storage, quota, log }: { storage: Storage; quota: Quota; log: Log | undefined },
  ) {
    this.#log = log;
    this.#parts = parts;
    this.#storage = storage;
    this.#quota = quota;
  }

  hostOf(store: Store): Partial<StoreHost> {
    const shelf = this.#shelfOf(store.id);
    return {
      references: () => shelf.files,
      isSettled: () => store.isOpen,
      fetchMode: () => "always",
      take: (peer, file) => this.#take(store, peer, file),
      // A member that still needs the file then asks again.
      isFreeing: (key) => shelf.files.get(key)?.unlistedMs !== undefined,
      onDamage: () => this.#log?.("warn", "a part of a file is damaged or gone", { store: toHex(store.id) }),
    };
  }

  async onTick(): Promise<void> {
    const { catalog, clock } = this.#parts;
    for (const store of catalog.open()) {
      if (Math.abs(clock.now() - (this.#tendedMs.get(store) ?? -Infinity)) < SWEEP_MS) continue;
      this.#tendedMs.set(store, clock.now());
      await this.#tend(store);
    }
  }

  /** A file counts from the request on, so that no transfer can exceed the quota. */
  async #take(store: Store, peer: PubKey, { hash, size }: FileRef): Promise<boolean> {
    const [shelf, file] = [this.#shelfOf(store.id), { hash: hash.slice(), size }];
    const known = shelf.files.get(fileKeyOf(file));
    if (!store.roster.can(peer, "write")) return known !== undefined;
    if (known === undefined && bytesOf(file) > this.#quota.roomBytes) return false;
    shelf.put({ file, names: [], askedMs: this.#parts.clock.now() });
    this.#quota.setFileBytes(store.id, shelf.bytes);
    // The member may give up its copy after the answer.
    if (known === undefined || known.unlistedMs !== undefined) await shelf.flush();
    return true;
  }

  async #tend(store: Store): Promise<void> {
    const { clock } = this.#parts;
    const shelf = this.#shelfOf(store.id);
    if (shelf.files.size === 0) return;
    const files = await this.#parts.files!.of(store);
    const delivered = new Set((await files.entrusted()).map(({ file }) => fileKeyOf(file)));
    if (!store.isOpen) return;
    this.#markUnlisted(store, shelf);
    const archivedMs = store.place?.archives?.list()[0] ?? Infinity;
    const isOver = ({ file, askedMs, unlistedMs }: Deposit): boolean =>
      (unlistedMs !== undefined && unlistedMs < archivedMs) ||
      (!delivered.has(fileKeyOf(file)) && clock.now() - askedMs > FILE_GRACE_MS);
    const over = [...shelf.files.values()].filter(isOver);
    for (const { file } of over) shelf.remove(file);
    this.#quota.setFileBytes(store.id, shelf.bytes);
    await shelf.flush();
    if (over.length > 0) await files.free();
    await this.#scrub(store, shelf);
  }

  /** Reads the files that are due, so that the keeper stops claiming the damaged ones and fetches them again. */
  async #scrub(store: Store, shelf: Shelf): Promise<void> {
    const { clock, files } = this.#parts;
    for (const [key, { file, askedMs, readMs = askedMs }] of [...shelf.files]) {
      if (clock.now() - readMs < SCRUB_MS) continue;
      await (await files!.of(store)).audit.reread(file);
      const deposit = shelf.files.get(key);
      if (deposit !== undefined && store.isOpen) shelf.put({ ...deposit, readMs: clock.now() });
    }
    await shelf.flush();
  }

  #markUnlisted(store: Store, shelf: Shelf): void {
    const { listedMs, keys } = this.#listIn(store);
    for (const [key, deposit] of shelf.files) {
      const isFreed = !keys.has(key) && listedMs - deposit.askedMs > FILE_GRACE_MS;
      if (isFreed !== (deposit.unlistedMs !== undefined))
        shelf.put({ ...deposit, unlistedMs: isFreed ? this.#parts.clock.now() : undefined });
    }
  }

  /** A checkpoint that goes back has an old list, or none. */
  #listIn(store: Store): { listedMs: number; keys: ReadonlySet<string> } {
    const { snapshot } = store.history;
    const checkpoint = this.#parts.windows.loaded!.checkpoint(store, snapshot?.ref.name);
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

  #shelfOf(id: StoreId): Shelf {
    let shelf = this.#shelves.get(bytesKey(id));
    if (shelf === undefined) this.#shelves.set(bytesKey(id), (shelf = new Shelf(this.#storage, id)));
    this.#quota.setFileBytes(id, shelf.bytes);
    return shelf;
  }
}
