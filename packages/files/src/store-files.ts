/** The files of one store on this node. Driver. */
import {
  CHUNK_BYTES,
  FILE_BYTES_MAX,
  isFileRef,
  LatticeError,
  sha256,
  toHex,
  type FileRef,
  type Hash,
  type PubKey,
} from "@lattice/model";
import type { BlobStorage } from "./blob-storage.ts";
import { Audit } from "./audit.ts";
import { Blobs, storeClosed } from "./blobs.ts";
import { chunkCountOf, decodeList, encodeList, keyOf } from "./chunk-list.ts";
import { Collector } from "./collector.ts";
import { Copies } from "./copies.ts";
import { Dropper, type Dropped } from "./dropper.ts";
import { Fetcher } from "./fetcher.ts";
import { Keeper } from "./keeper.ts";
import { SETTLE_MS } from "./limits.ts";
import { Notes } from "./notes.ts";
import { Peers } from "./peers.ts";
import { Responder } from "./responder.ts";
import { Spreader } from "./spreader.ts";
import type { FetchMode, Reference, StoreHost } from "./store-host.ts";
import { Timer } from "./timers.ts";

export interface FileStatus extends Reference {
  readonly heldBytes: number;
  readonly isHere: boolean;
  /** The other members that are known to hold it. */
  readonly holders: readonly PubKey[];
}

export interface FilesStatus {
  readonly fetch: FetchMode;
  readonly files: readonly FileStatus[];
  /** All content of this store on this node, and the part of it that nothing refers to. */
  readonly storedBytes: number;
  readonly unusedBytes: number;
  /** See `Keeper.problem`. */
  readonly problem: string;
}

/** Use `StoreFiles.open` to get one. */
export class StoreFiles {
  readonly fetcher: Fetcher;
  readonly copies: Copies;
  readonly spreader: Spreader;
  readonly audit: Audit;
  readonly responder: Responder;
  readonly #dropper: Dropper;
  readonly #host: StoreHost;
  readonly #blobs: Blobs;
  readonly #notes: Notes;
  readonly #peers: Peers;
  readonly #keeper: Keeper;
  readonly #collector: Collector;
  readonly #settling: Timer;
  readonly #closing = new AbortController();
  #settled: unknown;
  #hasUploaded = false;

  private constructor(host: StoreHost, storage: BlobStorage, sizes: Map<string, number>, notes: Notes) {
    this.#host = host;
    this.#notes = notes;
    this.#blobs = new Blobs(storage, sizes, () => this.#keeper.retry());
    this.#peers = new Peers(host);
    const parts = {
      host,
      notes,
      blobs: this.#blobs,
      peers: this.#peers,
      closing: this.#closing.signal,
      isReleasing: (key: string) => host.isWithdrawn() || this.#dropper.isDropping(key),
    };
    this.#collector = new Collector(parts);
    const copies = (this.copies = new Copies(parts));
    const fetcher = (this.fetcher = new Fetcher({
      ...parts,
      onArrived: (name) => this.#collector.noteArrival(name),
      onComplete: (file, sources) => {
        notes.held.add(keyOf(file));
        this.noteWrite();
        void copies.survey([file], [...sources]);
      },
    }));
    const keeper = (this.#keeper = new Keeper({ ...parts, fetcher }));
    this.spreader = new Spreader({ ...parts, copies });
    this.audit = new Audit({ ...parts, copies, fetcher });
    this.responder = new Responder({ ...parts, keeper, onNoted: () => this.noteWrite() });
    this.#dropper = new Dropper({
      ...parts,
      copies,
      onDropped: (key) => keeper.forget(key),
      free: (names) => this.#collector.free(names),
    });
    this.#settling = new Timer(host.clock, () => void this.#settle().catch(() => undefined));
    this.noteWrite();
  }

  static async open(host: StoreHost, storage: BlobStorage): Promise<StoreFiles> {
    const sizes = await storage.open();
    const notes = new Notes(storage, await storage.readNotes());
    if (notes.fetchesAlways) await host.fetchAlways();
    notes.fetchesAlways = false;
    return new StoreFiles(host, storage, sizes, notes);
  }

  /** The files that the state refers to. */
  referenced(): FileRef[] {
    return [...this.#host.references().values()].map(({ file }) => file);
  }

  /** Like `referenced`, with what refers to each. */
  references(): Reference[] {
    return [...this.#host.references().values()];
  }

  /** Stores a chunk, or a chunk list from a backup. */
  async addBlob(bytes: Uint8Array): Promise<Hash> {
    if (bytes.length === 0 || bytes.length > CHUNK_BYTES)
      throw new LatticeError(
        "invalid-argument",
        `a chunk has 1 to ${CHUNK_BYTES} bytes, not ${bytes.length}`,
      );
    const hash = sha256(bytes);
    this.#collector.noteUpload(toHex(hash));
    await this.#blobs.put(toHex(hash), bytes).catch((error: unknown) => {
      this.#collector.endUploads();
      throw error;
    });
    return hash;
  }

  /** Makes a file of chunks that were added. Resolves when all of it is durable, so that a write may name it. */
  async addFile(size: bigint, hashes: readonly Uint8Array[]): Promise<FileRef> {
    if (size > FILE_BYTES_MAX) throw new LatticeError("too-large", "a file has at most 1 GiB: split it");
    if (hashes.length !== chunkCountOf(size) || !hashes.every((hash) => isFileRef({ size, hash }))) {
      const text = `a file of ${size} bytes needs ${chunkCountOf(size)} chunk hashes of 32 bytes each`;
      throw new LatticeError("invalid-argument", text);
    }
    const list = encodeList(size, hashes);
    for (const [index, chunk] of decodeList(list, size).entries()) {
      if (!this.#blobs.has(chunk)) {
        const text = `chunk ${index} of the file is missing, or does not have ${chunk.bytes} bytes: put the file again`;
        throw new LatticeError("failed-precondition", text);
      }
      this.#collector.noteUpload(chunk.name);
    }
    const hash = await this.addBlob(list);
    await this.flush();
    return { size, hash };
  }

  /** Resolves when all blobs that were added are durable. */
  async flush(): Promise<void> {
    await this.#blobs.flush();
    await this.#notes.save();
    // They may have completed a file that the state refers to already.
    this.#settled = undefined;
    this.#hasUploaded = true;
    this.noteWrite();
  }

  async status(): Promise<FilesStatus> {
    const members = this.#host.keepers();
    const files: FileStatus[] = [];
    for (const reference of this.#host.references().values()) {
      const held = await this.#blobs.heldBytes(reference.file);
      const holders = this.copies.holdersOf(reference.file, members);
      files.push({
        ...reference,
        heldBytes: held ?? 0,
        isHere: held === Number(reference.file.size),
        holders,
      });
    }
    const unusedBytes = await this.#collector.unusedBytes();
    const storedBytes = [...this.#blobs.sizes.values()].reduce((sum, bytes) => sum + bytes, 0);
    return { fetch: this.#host.fetchMode(), files, storedBytes, unusedBytes, problem: this.#keeper.problem };
  }

  /** Whether there is content, but the state is incomplete, so that it is unknown which files that is. */
  get isUncounted(): boolean {
    return this.#blobs.sizes.size > 0 && !this.#host.isSettled();
  }

  /** See `Dropper.entrusted`. */
  entrusted(): Promise<Reference[]> {
    return this.#dropper.entrusted();
  }

  /** The files that would be lost with this copy, because no member vouches for them now. */
  async unvouched(signal?: AbortSignal): Promise<Reference[]> {
    const entrusted = await this.#dropper.entrusted();
    const files = entrusted.map(({ file }) => file);
    const unconfirmed = new Set(await this.copies.unconfirmed(files, { vouch: true, signal }));
    return entrusted.filter(({ file }) => unconfirmed.has(file));
  }

  /** Frees the chosen files if other members vouch for them. A later read fetches them again. */
  async drop(isChosen: (reference: Reference) => boolean, signal: AbortSignal): Promise<Dropped> {
    if (this.#host.fetchMode() === "always") {
      const text = 'this node would fetch the files again at once: add "--fetch on-demand"';
      throw new LatticeError("failed-precondition", text);
    }
    this.#assertSettled();
    // It ends the protection of uploads that a write has named.
    await this.#collector.sweep();
    const dropped = await this.#dropper.drop(isChosen, signal);
    this.#keeper.retry();
    return dropped;
  }

  /** Frees what nothing refers to, without the grace period. Returns the number of bytes. */
  async free(): Promise<number> {
    this.#assertSettled();
    const freedBytes = await this.#collector.sweep(0);
    this.#keeper.retry();
    return freedBytes;
  }

  /** To be called when the state may have changed. A store without files sets no timer. */
  noteWrite(): void {
    const { held, holders } = this.#notes;
    const hasWork =
      this.#blobs.sizes.size + held.size + holders.size > 0 || this.#host.fetchMode() === "always";
    if (hasWork && !this.#closing.signal.aborted) this.#settling.start(SETTLE_MS);
  }

  /** To be called when the fetch mode has changed, or with a member that has connected. */
  wake(member?: PubKey): void {
    this.#keeper.retry();
    if (member !== undefined) void this.copies.recheck(member);
  }

  /** To be called when a member turns out not to have the store. */
  forgetHolder(member: PubKey): void {
    for (const holders of this.#notes.holders.values()) holders.delete(toHex(member));
    this.noteWrite();
  }

  async close(): Promise<void> {
    this.#closing.abort(storeClosed());
    this.#settling.stop();
    this.#peers.close();
    // A program may end right after its upload. After an error, the next start notes it.
    if (this.#hasUploaded) await this.#noteHeld().catch(() => undefined);
    await this.#blobs.close();
    await this.#notes.close();
  }

  #assertSettled(): void {
    if (this.#host.isSettled()) return;
    const text =
      "this node does not have the whole state of the store, so it cannot tell which files are unused";
    throw new LatticeError("failed-precondition", `${text}: see "store status"`);
  }

  async #noteHeld(): Promise<void> {
    for (const file of await this.copies.here())
      if (!this.#dropper.isDropping(keyOf(file)) && (await this.#blobs.isComplete(file)))
        this.#notes.held.add(keyOf(file));
  }

  async #settle(): Promise<void> {
    const references = this.#host.references();
    if (references === this.#settled) return await this.#notes.save();
    this.#settled = references;
    this.#keeper.wake();
    await this.#noteHeld();
    await this.#collector.sweep();
  }
}
