/** The model of a team's data: every value and file that was acknowledged, and which disks really have it. */
import {
  HASH_BYTES,
  equalBytes,
  sha256,
  toHex,
  type FileRef,
  type IntentionId,
  type StoreId,
} from "@lattice/model";
import { Violation } from "../violation.ts";
import type { Holder } from "./holder.ts";
import type { Person } from "./person.ts";

export interface KnownStore {
  readonly id: StoreId;
  /** As messages name it, such as `team/c1`. */
  readonly path: string;
  readonly parent: KnownStore | undefined;
  readonly hasWindow?: boolean;
}

/** A write, or the content of the file that it names. */
export interface Item {
  readonly store: KnownStore;
  readonly key: string;
  /** In a store of rows, the id of the row. The key is then a field of it, or an element of its set. */
  readonly row?: string | undefined;
  readonly id: IntentionId;
  /** A snapshot covers a write by its author, this number and its time. */
  readonly seq: number;
  readonly author: Person;
  readonly content: Uint8Array;
  /** Set if the item is the content. */
  readonly file?: FileRef;
}

export class DataModel {
  readonly #holders: () => readonly Holder[];
  readonly stores: KnownStore[] = [];
  /** What must stay readable. */
  #items: Item[] = [];

  /** See `miss`. */
  #missed: Item[] = [];

  readonly everWritten: Item[] = [];

  constructor(holders: () => readonly Holder[]) {
    this.#holders = holders;
  }

  add({ file, ...write }: Item): void {
    this.everWritten.push(write);
    this.#items.push(write, ...(file === undefined ? [] : [{ ...write, file }]));
  }

  /** Without a store, all. */
  items(top?: KnownStore): Item[] {
    return this.#items.filter(({ store }) => top === undefined || isWithin(store, top));
  }

  /** For items that were replaced, destroyed or cut on purpose, or were lost with an excuse. */
  retire(isRetired: (item: Item) => boolean): void {
    const writes = new Set(this.#items.filter((item) => isRetired(item) && !item.file).map(({ id }) => id));
    this.#items = this.#items.filter((item) => !isRetired(item) && !writes.has(item.id));
    this.#missed = this.#missed.filter((item) => !isRetired(item));
  }

  /** For writes that a revocation may have cut only because its author lacked them. An admin who gets them can keep them. */
  miss(isMissed: (item: Item) => boolean): void {
    const missed = this.#items.filter((item) => isMissed(item) && !item.file);
    this.retire((item) => missed.includes(item));
    this.#missed.push(...missed);
  }

  missed(): readonly Item[] {
    return this.#missed;
  }

  /** Nodes stop asking about them after a week. */
  forgetMissed(): void {
    this.#missed = [];
  }

  holders(item: Item): Holder[] {
    return this.#holders().filter((person) => holds(person, item));
  }

  /** The items that no disk has, except that of a node that has given them up. */
  orphans(): Item[] {
    return this.#items.filter((item) => this.holders(item).every(({ isLeaving }) => isLeaving));
  }

  /** Rule 1. */
  assertNothingLost(): void {
    const lost = this.#items.find((item) => this.holders(item).length === 0);
    if (lost !== undefined) throw new Violation("loss", `no node has ${labelOf(lost)}`);
  }
}

export function holds(person: Holder, item: Item): boolean {
  const { store, file } = item;
  if (file === undefined) return person.hasWrite(item) || person.hasArchived(item);
  const blobs = person.blobs.of(store.id);
  const list = blobs.get(toHex(file.hash));
  if (list === undefined || !equalBytes(sha256(list), file.hash)) return false;
  return chunkNamesIn(list).every((name) => toHex(sha256(blobs.get(name) ?? list)) === name);
}

/** Whether the node has both the write and, for a file, the content. */
export function serves(person: Holder, item: Item): boolean {
  return person.hasWrite(item) && holds(person, item);
}

/** A list has a text and the size before its hashes. */
export function chunkNamesIn(list: Uint8Array): string[] {
  const hashes = list.subarray(list.length % HASH_BYTES);
  return Array.from({ length: hashes.length / HASH_BYTES }, (_, at) =>
    toHex(hashes.subarray(at * HASH_BYTES, (at + 1) * HASH_BYTES)),
  );
}

export function isWithin(store: KnownStore | undefined, top: KnownStore): boolean {
  return store !== undefined && (store === top || isWithin(store.parent, top));
}

/** Whether a message names the item's store, or a store above it that stands for all below. */
export function isNamed({ store }: Item, message: string): boolean {
  for (let each: KnownStore | undefined = store; each !== undefined; each = each.parent)
    if ((each === store || each.parent !== undefined) && message.includes(`"${each.path}"`)) return true;
  return false;
}

export function labelOf({ file, key, store, author }: Item): string {
  return `the ${file === undefined ? "write" : "file"} ${key} of ${author.name} in ${store.path}`;
}
