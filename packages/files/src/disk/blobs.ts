/**
 * The chunks and chunk lists that one store has on this node.
 *
 * Invariants
 *  1. Whatever `get` returns has the hash that was asked for.
 *  2. No read removes a blob, because the fault may pass and this may be the only copy. A blob that fails repeated reads
 *     is *set aside*: it counts as missing, but each `get` tries it again.
 *  3. The operations on one blob run in order, so a removal never hits a blob that was put after it.
 */
import { LatticeError, sha256, toHex, type FileRef } from "@lattice/model";
import { READ_ATTEMPT_COUNT } from "../limits.ts";
import type { BlobStorage } from "./blob-storage.ts";
import { decodeList, keyOf, listOf, type BlobRef } from "./chunk-list.ts";

export interface Walk {
  /** The lists of the files, and the chunks of the lists that could be read. */
  readonly names: Set<string>;
  /** A file whose list could not be read, so that its chunks cannot be distinguished from unused ones. */
  readonly lostFile: FileRef | undefined;
}

export class Blobs {
  readonly #storage: BlobStorage;
  readonly #sizes: Map<string, number>;
  readonly #setAside: Set<string>;
  readonly #onLost: () => void;
  readonly #running = new Map<string, Promise<unknown>>();
  /** By `keyOf`. The value is undefined if the blob is intact, but is not the list of such a file. */
  readonly #lists = new Map<string, readonly BlobRef[] | undefined>();
  #gainCount = 0;
  #lossCount = 0;
  #isClosed = false;

  /** See `ChunkCipher`. */
  readonly extraBytes: number;

  /** `onLost` is called when a blob turns out to be damaged. */
  constructor(
    storage: BlobStorage,
    sizes: Map<string, number>,
    { onLost, extraBytes }: { onLost: () => void; extraBytes: number },
  ) {
    this.extraBytes = extraBytes;
    this.#storage = storage;
    this.#sizes = sizes;
    this.#setAside = new Set(storage.namesSetAside?.());
    this.#onLost = onLost;
  }

  /** The size of each blob by its name. */
  get sizes(): ReadonlyMap<string, number> {
    return this.#sizes;
  }

  /** Grows whenever a blob comes or goes. */
  get version(): number {
    return this.#gainCount + this.#lossCount;
  }

  /** Grows whenever a blob goes. */
  get lossCount(): number {
    return this.#lossCount;
  }

  /** The names of all blobs that take up space, including those that are set aside. */
  get storedNames(): ReadonlySet<string> {
    return new Set([...this.#sizes.keys(), ...this.#setAside]);
  }

  get isEmpty(): boolean {
    return this.#sizes.size + this.#setAside.size === 0;
  }

  isSetAside(name: string): boolean {
    return this.#setAside.has(name);
  }

  has({ name, bytes }: BlobRef): boolean {
    return this.#sizes.get(name) === bytes;
  }

  async get(name: string): Promise<Uint8Array | undefined> {
    if (!this.#sizes.has(name) && !this.#setAside.has(name)) return undefined;
    return await this.#inOrder(name, () =>
      this.#setAside.has(name) ? this.#bringBack(name) : this.#readOrSetAside(name),
    );
  }

  /** `name` must be the hash of the bytes. */
  put(name: string, bytes: Uint8Array): Promise<void> {
    return this.#inOrder(name, async () => {
      if ((await this.#readOrSetAside(name)) === undefined) await this.#write(name, bytes);
    });
  }

  remove(name: string): Promise<void> {
    this.#forget(name);
    return this.#inOrder(name, () => this.#discard(name));
  }

  flush(): Promise<void> {
    return this.#storage.flush();
  }

  /** Undefined if the file's list is not here, or is not a list. */
  async chunksOf(file: FileRef): Promise<readonly BlobRef[] | undefined> {
    const chunks = await this.#readList(file, { retries: false });
    return chunks === "lost" ? undefined : chunks;
  }

  /** How much of a file is here; undefined if not even its list is. It does not read the chunks. */
  async heldBytes(file: FileRef): Promise<number | undefined> {
    const chunks = await this.chunksOf(file);
    return chunks?.reduce((sum, chunk) => sum + (this.has(chunk) ? chunk.bytes - this.extraBytes : 0), 0);
  }

  /** Like `heldBytes`, but parts that are set aside count too. If the list is set aside, the whole file may be here. */
  async storedBytes(file: FileRef): Promise<number | undefined> {
    const chunks = await this.#readList(file, { retries: true });
    if (chunks === "lost") return Number(file.size);
    const stored = chunks?.filter((chunk) => this.has(chunk) || this.isSetAside(chunk.name));
    return stored?.reduce((sum, { bytes }) => sum + bytes - this.extraBytes, 0);
  }

  async isComplete(file: FileRef): Promise<boolean> {
    return (await this.heldBytes(file)) === Number(file.size);
  }

  /** Reads the parts of a file that are here, which sets the damaged ones aside. Yields for each whether it is intact. */
  async *reread(file: FileRef): AsyncIterable<boolean> {
    for (const name of await this.namesOf([file]))
      if (this.#sizes.has(name)) yield (await this.get(name)) !== undefined;
  }

  /** Notices if any part of a file has been taken off the disk. */
  async lookFor(file: FileRef): Promise<void> {
    for (const name of await this.namesOf([file]))
      if (this.#sizes.has(name) && (await this.#storage.has?.(name)) === false) await this.get(name);
  }

  /** Notices all blobs that have been taken off the disk. */
  async lookForAll(): Promise<void> {
    for (const name of (await this.#storage.findMissing?.(this.#sizes.keys())) ?? []) await this.get(name);
  }

  /** The lists of these files, and the chunks of the lists that are here. */
  async namesOf(files: Iterable<FileRef>): Promise<Set<string>> {
    return (await this.walk(files, { retries: false })).names;
  }

  /** With `retries`, it also reads lists that are set aside or have a wrong size. A walk that leads to a removal must do that. */
  async walk(files: Iterable<FileRef>, how: { readonly retries: boolean }): Promise<Walk> {
    const names = new Set<string>();
    let lostFile: FileRef | undefined;
    for (const file of files) {
      names.add(listOf(file).name);
      const chunks = await this.#readList(file, how);
      if (chunks === "lost") lostFile ??= file;
      else for (const { name } of chunks ?? []) names.add(name);
    }
    return { names, lostFile };
  }

  /** Whether the rest of a file fits on the disk without using its reserve (`RESERVE_SHARE`). */
  async hasRoomFor(file: FileRef): Promise<boolean> {
    const heldBytes = await this.heldBytes(file);
    const listBytes = heldBytes === undefined ? listOf(file).bytes : 0;
    return Number(file.size) - (heldBytes ?? 0) + listBytes <= (await this.#storage.roomBytes());
  }

  /** Takes the verified list of a file, which spares a read of it. Throws `corrupt` if it is not a list. */
  noteList(file: FileRef, list: Uint8Array): readonly BlobRef[] {
    const chunks = decodeList(list, file.size, this.extraBytes);
    this.#lists.set(keyOf(file), chunks);
    return chunks;
  }

  /** Drops the cached chunk lists of all files except these. */
  keepLists(files: ReadonlyMap<string, unknown>): void {
    for (const key of this.#lists.keys()) if (!files.has(key)) this.#lists.delete(key);
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await Promise.all(this.#running.values());
  }

  /** Returns "lost" if the list is set aside, and undefined if it is not here or is not a list. */
  async #readList(
    file: FileRef,
    { retries }: { readonly retries: boolean },
  ): Promise<readonly BlobRef[] | "lost" | undefined> {
    const list = listOf(file);
    const isSetAside = this.isSetAside(list.name);
    if (isSetAside && !retries) return "lost";
    // If the size differs, only a read shows whether the blob or the reference is wrong. A peer must not cause that read.
    const mayBeHere = retries ? this.#sizes.has(list.name) : this.has(list);
    if (!isSetAside && !mayBeHere) return undefined;
    if (!isSetAside && this.#lists.has(keyOf(file))) return this.#lists.get(keyOf(file));
    const bytes = await this.get(list.name);
    if (bytes === undefined) return "lost";
    try {
      return this.noteList(file, bytes);
    } catch {
      this.#lists.set(keyOf(file), undefined);
      return undefined;
    }
  }

  async #readOrSetAside(name: string): Promise<Uint8Array | undefined> {
    if (!this.#sizes.has(name)) return undefined;
    for (let attempt = 0; attempt < READ_ATTEMPT_COUNT; attempt++) {
      const bytes = await this.#readIntact(name);
      if (bytes === undefined) continue;
      if (attempt > 0) this.#storage.noteMisread?.(name);
      return bytes;
    }
    this.#forget(name);
    this.#setAside.add(name);
    // Without the lasting mark, the next start counts the blob as held until it is read.
    await this.#storage.setAside?.(name).catch(() => undefined);
    this.#onLost();
    return undefined;
  }

  async #bringBack(name: string): Promise<Uint8Array | undefined> {
    const bytes = await this.#readIntact(name);
    // A full disk must not fail the read. The blob then stays aside until the next one.
    if (bytes !== undefined) await this.#write(name, bytes).catch(() => undefined);
    return bytes;
  }

  async #readIntact(name: string): Promise<Uint8Array | undefined> {
    const bytes = await this.#storage.read(name);
    return bytes !== undefined && nameOf(bytes) === name ? bytes : undefined;
  }

  async #write(name: string, bytes: Uint8Array): Promise<void> {
    await this.#storage.write(name, bytes);
    this.#sizes.set(name, bytes.length);
    this.#gainCount += 1;
    this.#setAside.delete(name);
  }

  #discard(name: string): Promise<void> {
    this.#forget(name);
    this.#setAside.delete(name);
    return this.#storage.remove(name);
  }

  #forget(name: string): void {
    if (this.#sizes.delete(name)) this.#lossCount += 1;
  }

  #inOrder<T>(name: string, work: () => Promise<T>): Promise<T> {
    if (this.#isClosed) return Promise.reject(storeClosed());
    const result = this.#running.get(name)?.then(work) ?? work();
    const forget = (): void => void (this.#running.get(name) === last && this.#running.delete(name));
    const last: Promise<void> = result.then(forget, forget);
    this.#running.set(name, last);
    return result;
  }
}

export function nameOf(bytes: Uint8Array): string {
  return toHex(sha256(bytes));
}

export function storeClosed(): LatticeError {
  return new LatticeError("closed", "the store was closed: try again");
}
