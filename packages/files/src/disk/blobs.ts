/**
 * The chunks and chunk lists that one store has on this node.
 *
 * Invariants
 *  1. Whatever `get` returns has the hash that was asked for. A blob with another hash is removed.
 *  2. The operations on one blob run in order, so a removal never hits a blob that was put after it.
 */
import { LatticeError, sha256, toHex, type FileRef } from "@lattice/model";
import type { BlobStorage } from "./blob-storage.ts";
import { decodeList, keyOf, listOf, type BlobRef } from "./chunk-list.ts";

export class Blobs {
  readonly #storage: BlobStorage;
  readonly #sizes: Map<string, number>;
  readonly #onLost: () => void;
  readonly #running = new Map<string, Promise<unknown>>();
  /** By `keyOf`. */
  readonly #lists = new Map<string, readonly BlobRef[]>();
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
    this.#onLost = onLost;
  }

  /** The size of each blob by its name. */
  get sizes(): ReadonlyMap<string, number> {
    return this.#sizes;
  }

  has({ name, bytes }: BlobRef): boolean {
    return this.#sizes.get(name) === bytes;
  }

  async get(name: string): Promise<Uint8Array | undefined> {
    if (!this.#sizes.has(name)) return undefined;
    return await this.#inOrder(name, () => this.#readIntact(name));
  }

  /** `name` must be the hash of the bytes. */
  put(name: string, bytes: Uint8Array): Promise<void> {
    return this.#inOrder(name, async () => {
      if (this.#sizes.has(name) && (await this.#readIntact(name)) !== undefined) return;
      await this.#storage.write(name, bytes);
      this.#sizes.set(name, bytes.length);
    });
  }

  remove(name: string): Promise<void> {
    this.#sizes.delete(name);
    return this.#inOrder(name, () => this.#discard(name));
  }

  flush(): Promise<void> {
    return this.#storage.flush();
  }

  /** Undefined if the file's list is not here, or is not a list. */
  async chunksOf(file: FileRef): Promise<readonly BlobRef[] | undefined> {
    const list = listOf(file);
    if (!this.has(list)) return undefined;
    const known = this.#lists.get(keyOf(file));
    if (known !== undefined) return known;
    const bytes = await this.get(list.name);
    try {
      const chunks = bytes && decodeList(bytes, file.size, this.extraBytes);
      if (chunks !== undefined) this.#lists.set(keyOf(file), chunks);
      return chunks;
    } catch {
      return undefined;
    }
  }

  /** How much of a file is here; undefined if not even its list is. It does not read the chunks. */
  async heldBytes(file: FileRef): Promise<number | undefined> {
    const chunks = await this.chunksOf(file);
    return chunks?.reduce((sum, chunk) => sum + (this.has(chunk) ? chunk.bytes - this.extraBytes : 0), 0);
  }

  async isComplete(file: FileRef): Promise<boolean> {
    return (await this.heldBytes(file)) === Number(file.size);
  }

  /** Reads the parts of a file that are here, which removes the damaged ones. Yields for each whether it is intact. */
  async *reread(file: FileRef): AsyncIterable<boolean> {
    for (const name of await this.namesOf([file]))
      if (this.#sizes.has(name)) yield (await this.get(name)) !== undefined;
  }

  /** Notices if a file has been taken off the disk. It looks at every chunk only if the list or the last one is gone. */
  async lookFor(file: FileRef): Promise<void> {
    const isGone = async (name: string): Promise<boolean> =>
      this.#sizes.has(name) && (await this.#storage.has?.(name)) === false;
    const names = [...(await this.namesOf([file]))];
    if (!(await isGone(names[0]!)) && !(await isGone(names.at(-1)!))) return;
    for (const name of names) if (await isGone(name)) await this.get(name);
  }

  /** The lists of these files, and the chunks of the lists that are here. */
  async namesOf(files: Iterable<FileRef>): Promise<Set<string>> {
    const names = new Set<string>();
    for (const file of files) {
      names.add(listOf(file).name);
      for (const { name } of (await this.chunksOf(file)) ?? []) names.add(name);
    }
    return names;
  }

  /** Whether the rest of a file fits on the disk without using its reserve (`RESERVE_SHARE`). */
  async hasRoomFor(file: FileRef): Promise<boolean> {
    const heldBytes = await this.heldBytes(file);
    const listBytes = heldBytes === undefined ? listOf(file).bytes : 0;
    return Number(file.size) - (heldBytes ?? 0) + listBytes <= (await this.#storage.roomBytes());
  }

  /** Drops the cached chunk lists of all files except these. */
  keepLists(files: ReadonlyMap<string, unknown>): void {
    for (const key of this.#lists.keys()) if (!files.has(key)) this.#lists.delete(key);
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await Promise.all(this.#running.values());
  }

  async #readIntact(name: string): Promise<Uint8Array | undefined> {
    const bytes = await this.#storage.read(name);
    if (bytes !== undefined && nameOf(bytes) === name) return bytes;
    // What cannot be read now may be the only copy, and readable after a restart.
    if (bytes === undefined) this.#sizes.delete(name);
    else await this.#discard(name);
    this.#onLost();
    return undefined;
  }

  #discard(name: string): Promise<void> {
    this.#sizes.delete(name);
    return this.#storage.remove(name);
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
