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
import { Blobs, storeClosed } from "./blobs.ts";
import { chunkCountOf, decodeList, encodeList, keyOf } from "./chunk-list.ts";
import { Collector } from "./collector.ts";
import { Copies } from "./copies.ts";
import { Fetcher } from "./fetcher.ts";
import { Keeper } from "./keeper.ts";
import { SETTLE_MS } from "./limits.ts";
import { Notes, type FetchMode } from "./notes.ts";
import { Peers } from "./peers.ts";
import { blobFrames, heldFrame, type FileRequest, type StatusRequest } from "./protocol.ts";
import type { Reference, StoreHost } from "./store-host.ts";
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
  readonly #host: StoreHost;
  readonly #blobs: Blobs;
  readonly #notes: Notes;
  readonly #peers: Peers;
  readonly #keeper: Keeper;
  readonly #collector: Collector;
  readonly #settling: Timer;
  readonly #closing = new AbortController();
  #settled: unknown;

  private constructor(host: StoreHost, storage: BlobStorage, sizes: Map<string, number>, notes: Notes) {
    this.#host = host;
    this.#notes = notes;
    this.#blobs = new Blobs(storage, sizes, () => this.#keeper.retry());
    this.#peers = new Peers(host);
    const parts = { host, notes, blobs: this.#blobs, peers: this.#peers, closing: this.#closing.signal };
    this.#collector = new Collector(parts);
    this.copies = new Copies(parts);
    this.fetcher = new Fetcher({
      ...parts,
      onArrived: (name) => this.#collector.noteArrival(name),
      onComplete: (file, sources) => void this.copies.survey([file], [...sources]),
    });
    this.#keeper = new Keeper({ ...parts, fetcher: this.fetcher });
    this.#settling = new Timer(host.clock, () => void this.#settle().catch(() => undefined));
    this.noteWrite();
  }

  static async open(host: StoreHost, storage: BlobStorage): Promise<StoreFiles> {
    const sizes = await storage.open();
    return new StoreFiles(host, storage, sizes, new Notes(storage, await storage.readNotes()));
  }

  /** The files that the state refers to. */
  referenced(): FileRef[] {
    return [...this.#host.references().values()].map(({ file }) => file);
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
  }

  async status(): Promise<FilesStatus> {
    const members = this.#host.members();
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
    return { fetch: this.#notes.fetch, files, storedBytes, unusedBytes, problem: this.#keeper.problem };
  }

  /** See `Files.areElsewhere`. An incomplete state may lack references, so it proves nothing. */
  async areElsewhere({ asks }: { asks: boolean }): Promise<boolean> {
    if (this.#blobs.sizes.size === 0) return true;
    if (!this.#host.isSettled()) return false;
    const unsafe = await (asks ? this.copies.unconfirmed() : this.copies.onlyHere());
    return unsafe.length === 0 && this.#host.isSettled();
  }

  async setFetch(mode: FetchMode): Promise<void> {
    this.#notes.fetch = mode;
    await this.#notes.save();
    this.#keeper.retry();
  }

  /** Frees what nothing refers to, without the grace period. Returns the number of bytes. */
  async free(): Promise<number> {
    if (!this.#host.isSettled()) {
      const text =
        "this node does not have the whole state of the store, so it cannot tell which files are unused";
      throw new LatticeError("failed-precondition", `${text}: see "store status"`);
    }
    const freedBytes = await this.#collector.sweep(0);
    this.#keeper.retry();
    return freedBytes;
  }

  /** To be called when the state may have changed. A store without files sets no timer. */
  noteWrite(): void {
    const hasWork = this.#blobs.sizes.size > 0 || this.#notes.fetch === "always";
    if (hasWork && !this.#closing.signal.aborted) this.#settling.start(SETTLE_MS);
  }

  /** To be called when a member has connected. */
  noteMember(): void {
    this.#keeper.retry();
  }

  /** See `Served`. */
  async answer(peer: PubKey, request: FileRequest): Promise<Iterable<Uint8Array> | undefined> {
    if (this.#closing.signal.aborted || !this.#host.mayRead(peer)) return undefined;
    if (request.kind === "status") return [heldFrame(await this.#answerStatus(peer, request))];
    return blobFrames(this.#blobs.has(request) ? await this.#blobs.get(request.name) : undefined);
  }

  async close(): Promise<void> {
    this.#closing.abort(storeClosed());
    this.#settling.stop();
    this.#peers.close();
    await this.#blobs.close();
    await this.#notes.close();
  }

  /** A file that the state does not refer to will be freed, so it does not count as held. */
  async #answerStatus(peer: PubKey, { file, holds, keep }: StatusRequest): Promise<number | undefined> {
    if (this.#host.isLeaving() || !this.#host.references().has(keyOf(file))) return undefined;
    this.#notes.noteHolder(keyOf(file), toHex(peer), holds);
    this.noteWrite();
    const held = await this.#blobs.heldBytes(file);
    if (held === Number(file.size)) await this.#blobs.flush();
    else if (keep) this.#keeper.keep(keyOf(file));
    return held;
  }

  async #settle(): Promise<void> {
    const references = this.#host.references();
    if (references === this.#settled) return await this.#notes.save();
    this.#settled = references;
    this.#keeper.wake();
    await this.#collector.sweep();
  }
}
