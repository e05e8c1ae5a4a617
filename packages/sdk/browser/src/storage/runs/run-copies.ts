/**
 * Copies of runs in the origin's private file system, one file each. Chromium reads a page from there sixty times as
 * fast as from a `Blob`.
 *
 * IndexedDB has the truth, and no two runs have the same id. So a copy may be missing, locked, cut short or damaged, and
 * no method fails: the reader then takes the `Blob`.
 */
import type { Chunk, Extent } from "./chunk.ts";
import { Page } from "./page.ts";

/** Only workers have these. */
interface SyncHandle {
  read(into: Uint8Array, options: { at: number }): number;
  write(bytes: Uint8Array, options: { at: number }): number;
  close(): void;
}

interface WorkerFile extends FileSystemFileHandle {
  createSyncAccessHandle(options: { mode: string }): Promise<SyncHandle>;
}

export class RunCopies {
  readonly #directory: Promise<FileSystemDirectoryHandle | undefined>;
  /** The runs in use. */
  readonly #handles = new Map<number, SyncHandle | undefined>();
  /** Chromium never answers a request for access if it has collected the file's object meanwhile. */
  readonly #opening = new Set<WorkerFile>();
  #removing: Promise<unknown>;

  /** Removes all copies except those of these runs. */
  constructor(database: string, ids: readonly number[]) {
    for (const id of ids) this.#handles.set(id, undefined);
    this.#directory = attempt(async () => {
      const root = await navigator.storage.getDirectory();
      return await root.getDirectoryHandle(`lattice-${encodeURIComponent(database)}`, { create: true });
    });
    this.#removing = attempt(async () => {
      for await (const name of (await this.#directory)?.keys() ?? [])
        if (!this.#handles.has(Number(name))) this.remove(Number(name));
    });
  }

  /** Lets `read` use the copies that exist. */
  async open(): Promise<void> {
    await Promise.all([...this.#handles.keys()].map((id) => this.#open(id, { create: false })));
  }

  read({ seq: [id, offset] }: Chunk, [start, end]: Extent): Page | undefined {
    const handle = this.#handles.get(id);
    if (handle === undefined) return undefined;
    try {
      const bytes = new Uint8Array(end - start);
      handle.read(bytes, { at: offset + start });
      return new Page(bytes);
    } catch {
      // The caller reads the `Blob`.
      return undefined;
    }
  }

  async write([id, offset]: Chunk["seq"], bytes: Uint8Array): Promise<void> {
    if (!this.#handles.has(id)) await this.#open(id, { create: true });
    await attempt(async () => this.#handles.get(id)?.write(bytes, { at: offset }));
  }

  remove(id: number): void {
    this.#close(id);
    const removed = attempt(async () => await (await this.#directory)?.removeEntry(String(id)));
    this.#removing = this.#removing.then(() => removed);
  }

  /** Resolves when the removed copies are gone, unless another tab has them open. The next start removes those. */
  async removed(): Promise<void> {
    await this.#removing;
  }

  close(): void {
    for (const id of this.#handles.keys()) this.#close(id);
  }

  async #open(id: number, options: { create: boolean }): Promise<void> {
    this.#handles.set(id, undefined);
    await attempt(async () => {
      const file = (await (await this.#directory)?.getFileHandle(String(id), options)) as
        | WorkerFile
        | undefined;
      const handle = file && (await this.#access(file));
      if (this.#handles.has(id)) this.#handles.set(id, handle);
      else handle?.close();
    });
  }

  async #access(file: WorkerFile): Promise<SyncHandle> {
    this.#opening.add(file);
    try {
      // With this mode, a frozen tab does not lock the next leader out. Only Chromium has it.
      return await file.createSyncAccessHandle({ mode: "readwrite-unsafe" });
    } finally {
      this.#opening.delete(file);
    }
  }

  #close(id: number): void {
    this.#handles.get(id)?.close();
    this.#handles.delete(id);
  }
}

function attempt<T>(work: () => Promise<T>): Promise<T | undefined> {
  // Copies only save time. Private windows and sites without https have no file system at all.
  return work().catch(() => undefined);
}
