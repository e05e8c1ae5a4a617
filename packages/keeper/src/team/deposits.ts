/**
 * The files that the writers of one team have asked the keeper to keep (encryption.md §6). Service.
 *
 * The keeper cannot see references, and a writer must not be able to erase content. So only an admin's snapshot frees a file:
 * it does not list the file, it was written a week after the request, and no archive from before it is left.
 */
import { fileKeyOf, type Reference, type StoreHost } from "@lattice/files";
import type { Store } from "@lattice/kernel";
import { FILES_PART } from "@lattice/kernel/internal";
import {
  bytesKey,
  decodeFileRef,
  FILE_REF_BYTES,
  fromHex,
  hlcToMs,
  idTimestamp,
  toHex,
  type FileRef,
  type PubKey,
  type StoreId,
} from "@lattice/model";
import type { NodeFeature, NodeParts } from "@lattice/node/internal/keeper";
import { DEPOSITS_SAVE_MS, FILE_EXTRA_BYTES, FILE_GRACE_MS, SWEEP_MS } from "../limits.ts";
import type { Quota } from "./quota.ts";

interface Deposit extends Reference {
  askedMs: number;
  /** Since when a snapshot frees it. */
  unlistedMs?: number | undefined;
}

/** Those of one store. They outlast a switch, which opens a new `Store`. */
interface Shelf {
  readonly id: StoreId;
  /** By `fileKeyOf`. It is replaced when a file comes or goes; see `StoreHost.references`. */
  files: ReadonlyMap<string, Deposit>;
  cancelSave?: (() => void) | undefined;
}

type Stored = [hash: string, size: number, askedMs: number, unlistedMs?: number | null | undefined];

export class Deposits implements NodeFeature {
  readonly #parts: NodeParts;
  readonly #quota: Quota;
  readonly #shelves = new Map<string, Shelf>();
  readonly #tendedMs = new WeakMap<Store, number>();

  constructor(parts: NodeParts, quota: Quota) {
    this.#parts = parts;
    this.#quota = quota;
  }

  hostOf(store: Store): Partial<StoreHost> {
    const shelf = this.#shelfOf(store.id);
    return {
      references: () => shelf.files,
      isSettled: () => store.isOpen,
      fetchMode: () => "always",
      take: (peer, file) => this.#take(store, peer, file),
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

  close(): void {
    for (const shelf of this.#shelves.values()) if (shelf.cancelSave !== undefined) this.#save(shelf);
  }

  #take(store: Store, peer: PubKey, { hash, size }: FileRef): boolean {
    const [shelf, file] = [this.#shelfOf(store.id), { hash: hash.slice(), size }];
    const known = shelf.files.get(fileKeyOf(file));
    if (!store.roster.can(peer, "write")) return known !== undefined;
    if (known === undefined && bytesOf(file) > this.#quota.roomBytes) return false;
    const askedMs = this.#parts.clock.now();
    if (known === undefined)
      this.#replace(shelf, new Map(shelf.files).set(fileKeyOf(file), { file, names: [], askedMs }));
    else [known.askedMs, known.unlistedMs] = [askedMs, undefined];
    this.#saveSoon(shelf);
    return true;
  }

  async #tend(store: Store): Promise<void> {
    const { clock } = this.#parts;
    const shelf = this.#shelfOf(store.id);
    if (shelf.files.size === 0) return;
    const files = await this.#parts.files!.of(store);
    const absent = new Set<Deposit>();
    for (const deposit of shelf.files.values())
      if (!(await files.copies.isHere(deposit.file))) absent.add(deposit);
    if (!store.isOpen) return;
    this.#markUnlisted(store, shelf);
    const archivedMs = store.place?.archives?.list()[0] ?? Infinity;
    const isOver = (deposit: Deposit): boolean =>
      (deposit.unlistedMs !== undefined && deposit.unlistedMs < archivedMs) ||
      (absent.has(deposit) && clock.now() - deposit.askedMs > FILE_GRACE_MS);
    const kept = new Map([...shelf.files].filter(([, deposit]) => !isOver(deposit)));
    this.#saveSoon(shelf);
    if (kept.size === shelf.files.size) return;
    this.#replace(shelf, kept);
    await files.free();
  }

  #markUnlisted(store: Store, shelf: Shelf): void {
    const { pruning, clock } = this.#parts;
    const { snapshot } = store.history;
    const checkpoint = pruning.checkpoint(store, snapshot?.ref.name);
    const writtenMs = checkpoint?.counts === true ? hlcToMs(idTimestamp(checkpoint.id)) : -Infinity;
    const rows = [...(snapshot?.rowsOf(FILES_PART) ?? [])].filter(([key]) => key.length === FILE_REF_BYTES);
    const listed = new Set(rows.map(([key]) => fileKeyOf(decodeFileRef(key))));
    for (const [key, deposit] of shelf.files) {
      const isFreed = !listed.has(key) && writtenMs - deposit.askedMs > FILE_GRACE_MS;
      deposit.unlistedMs = isFreed ? (deposit.unlistedMs ?? clock.now()) : undefined;
    }
  }

  #shelfOf(id: StoreId): Shelf {
    const known = this.#shelves.get(bytesKey(id));
    if (known !== undefined) return known;
    const stored = JSON.parse(this.#parts.inventory.setting(settingOf(id)) ?? "[]") as Stored[];
    const deposits = stored.map(([hash, size, askedMs, unlistedMs]): Deposit => {
      return {
        file: { hash: fromHex(hash)!, size: BigInt(size) },
        names: [],
        askedMs,
        unlistedMs: unlistedMs ?? undefined,
      };
    });
    const shelf: Shelf = { id, files: new Map() };
    this.#shelves.set(bytesKey(id), shelf);
    this.#replace(shelf, new Map(deposits.map((deposit) => [fileKeyOf(deposit.file), deposit])));
    return shelf;
  }

  /** A file counts from the request on, so that no transfer can exceed the quota. */
  #replace(shelf: Shelf, files: Shelf["files"]): void {
    shelf.files = files;
    this.#quota.setFileBytes(
      shelf.id,
      files.values().reduce((sum, { file }) => sum + bytesOf(file), 0),
    );
  }

  #saveSoon(shelf: Shelf): void {
    shelf.cancelSave ??= this.#parts.clock.after(DEPOSITS_SAVE_MS, () => this.#save(shelf));
  }

  #save(shelf: Shelf): void {
    const { inventory, logged } = this.#parts;
    shelf.cancelSave?.();
    shelf.cancelSave = undefined;
    const stored = [...shelf.files.values()].map(({ file, askedMs, unlistedMs }): Stored => [
      toHex(file.hash),
      Number(file.size),
      askedMs,
      unlistedMs,
    ]);
    inventory.putSetting(settingOf(shelf.id), JSON.stringify(stored)).catch(logged("save the list of files"));
  }
}

function settingOf(id: StoreId): string {
  return `deposits/${toHex(id)}`;
}

function bytesOf({ size }: FileRef): number {
  return Number(size) + FILE_EXTRA_BYTES;
}
