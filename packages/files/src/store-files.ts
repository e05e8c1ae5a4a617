/**
 * The files of one store on this node (docs/use/files.md). Driver.
 *
 * The log holds only a file's size and hash. The content is stored beside it, as chunks and a list of their hashes, and
 * is not synced with the log. So a member can have the whole store and only some of its files.
 *
 *   Fetcher      reads a file, and gets missing chunks from members
 *   Prefetcher   fetches in the background the files that this node should have
 *   Stock        knows which files are complete on this node
 *   Copies       asks members which files they hold
 *   Replicator   asks members to fetch a file, so that it has enough copies
 *   Depositor    asks keepers to fetch all files
 *   Dropper      frees a file that the state refers to, once another member attests it
 *   Collector    frees the chunks that the state no longer refers to
 *   CutFiles     keeps the files of cut writes, which an admin may still make count
 *   Audit        checks the chunks on disk
 *   Responder    answers the requests of other members
 */
import {
  advice,
  CHUNK_BYTES,
  FILE_BYTES_MAX,
  isFileRef,
  LatticeError,
  reason,
  sha256,
  toHex,
  type FileRef,
  type Hash,
  type PubKey,
  type Reason,
} from "@lattice/model";
import type { BlobStorage } from "./disk/blob-storage.ts";
import { Audit } from "./audit.ts";
import { batchesOf } from "./disk/batches.ts";
import { Blobs, storeClosed } from "./disk/blobs.ts";
import {
  chunkCountOf,
  decodeList,
  encodeList,
  invalidFile,
  keyOf,
  listOf,
  type BlobRef,
} from "./disk/chunk-list.ts";
import { Collector } from "./collector.ts";
import { Copies } from "./copies/copies.ts";
import { Stock } from "./copies/stock.ts";
import { CutFiles } from "./cut-files.ts";
import { Depositor } from "./copies/depositor.ts";
import { Dropper, type Dropped } from "./dropper.ts";
import { Fetcher } from "./fetcher.ts";
import { Prefetcher } from "./prefetcher.ts";
import { Lanes } from "./lanes.ts";
import { ADDING_COUNT_MAX, SETTLE_FILE_COUNT, SETTLE_MS, UPLOAD_MS } from "./limits.ts";
import { hasFetchAlways } from "./old-notes.ts";
import { Notes } from "./notes.ts";
import { Tasks } from "./tasks.ts";
import { Peers } from "./wire/peers.ts";
import { Responder } from "./wire/responder.ts";
import { Stamper } from "./wire/stamper.ts";
import { Replicator } from "./copies/replicator.ts";
import type { FetchMode, Reference, StoreHost } from "./store-host.ts";
import type { Timer } from "./timers.ts";
import { UsedBlobs } from "./used-blobs.ts";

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
  /** See `Prefetcher.problem`. */
  readonly problem: Reason | undefined;
}

/** Use `StoreFiles.open` to get one. */
export class StoreFiles {
  readonly fetcher: Fetcher;
  readonly copies: Copies;
  readonly replicator: Replicator;
  readonly audit: Audit;
  readonly responder: Responder;
  readonly usedBlobs: UsedBlobs;
  readonly #dropper: Dropper;
  readonly #host: StoreHost;
  readonly #blobs: Blobs;
  readonly #notes: Notes;
  readonly #stock: Stock;
  readonly #peers: Peers;
  readonly #prefetcher: Prefetcher;
  readonly #collector: Collector;
  readonly #cutFiles: CutFiles;
  readonly #depositor: Depositor;
  readonly #tasks: Tasks;
  readonly #settling: Timer;
  readonly #closing = new AbortController();
  readonly #adding = new Lanes(ADDING_COUNT_MAX);
  /** The blobs of each file that was just added, until a write asks for it. By `keyOf`, oldest first. */
  readonly #added = new Map<string, { readonly blobs: readonly BlobRef[]; readonly atMs: number }>();
  #settled: unknown;
  #settleMs = SETTLE_MS;
  #hasUploaded = false;

  private constructor(given: StoreHost, storage: BlobStorage, sizes: Map<string, number>, notes: Notes) {
    const cutFiles = (this.#cutFiles = new CutFiles(given, notes));
    const host = given.cutReferences ? { ...given, references: () => cutFiles.references() } : given;
    this.#host = host;
    this.#notes = notes;
    this.#blobs = new Blobs(storage, sizes, {
      onLost: () => {
        host.onDamage?.();
        this.#prefetcher.retry();
      },
      extraBytes: host.cipher?.extraBytes ?? 0,
    });
    this.#peers = new Peers(host);
    this.#tasks = new Tasks(host, this.#closing.signal);
    this.#stock = new Stock({ host, blobs: this.#blobs, dropperVersion: () => this.#dropper.version });
    const parts = {
      host,
      notes,
      stock: this.#stock,
      blobs: this.#blobs,
      peers: this.#peers,
      tasks: this.#tasks,
      closing: this.#closing.signal,
      isReleasing: (key: string) =>
        host.isWithdrawn() || host.isFreeing?.(key) === true || this.#dropper.isDropping(key),
    };
    this.#collector = new Collector(parts);
    this.usedBlobs = new UsedBlobs(parts);
    const copies = (this.copies = new Copies(parts));
    const fetcher = (this.fetcher = new Fetcher({
      ...parts,
      onArrived: (name) => this.#collector.noteArrival(name),
      onComplete: (file, sources) => {
        notes.noteHeld(keyOf(file), true);
        this.noteWrite();
        this.#depositor.wake();
        // If a source does not hear of it, it asks when it needs to know.
        this.#tasks.start("announce a file", () =>
          Promise.allSettled(sources.map((peer) => copies.ask(peer, [file]))),
        );
      },
    }));
    const prefetcher = (this.#prefetcher = new Prefetcher({ ...parts, fetcher }));
    this.replicator = new Replicator({ ...parts, copies });
    this.#depositor = new Depositor({ ...parts, copies, prefetcher });
    this.audit = new Audit({ ...parts, copies, fetcher });
    const stamper = new Stamper(parts);
    this.responder = new Responder({
      ...parts,
      prefetcher,
      cutFiles,
      stamper,
      onNoted: () => this.noteWrite(),
    });
    this.#dropper = new Dropper({
      ...parts,
      copies,
      onDropped: (key) => {
        prefetcher.forget(key);
        cutFiles.forget(key);
      },
      free: (names) => this.#collector.free(names),
    });
    // If this fails, chunks stay and notes are saved after a later write.
    this.#settling = this.#tasks.timer("follow the references to files", () => this.#settle());
    this.noteWrite();
  }

  static async open(host: StoreHost, storage: BlobStorage): Promise<StoreFiles> {
    const sizes = await storage.open(host.assertInPlace);
    const text = await storage.readNotes();
    const isOutdated = hasFetchAlways(text);
    if (isOutdated) await host.fetchAlways();
    const notes = new Notes(storage, text, { isOutdated, onHolders: host.onHolders });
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

  /** See the function `batchesOf`. */
  inBatches(references: readonly Reference[]): Iterable<Reference[]> {
    return batchesOf(references);
  }

  /** Stores a part of a new file's content. */
  async addChunk(bytes: Uint8Array): Promise<Hash> {
    const { cipher } = this.#host;
    checkChunkSize(bytes, CHUNK_BYTES);
    return await this.#adding.run(
      async () => await this.addBlob(cipher === undefined ? bytes : await cipher.seal(bytes)),
    );
  }

  /** Takes a chunk or a chunk list as it is stored, such as in a backup. */
  async addBlob(bytes: Uint8Array): Promise<Hash> {
    checkChunkSize(bytes, CHUNK_BYTES + this.#blobs.extraBytes);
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
    if (size > FILE_BYTES_MAX) {
      await this.#collector.discardUpload(hashes.map((hash) => toHex(hash)));
      throw new LatticeError("too-large", `a file has at most ${FILE_BYTES_MAX} bytes (1 GiB): split it`);
    }
    if (hashes.length !== chunkCountOf(size) || !hashes.every((hash) => isFileRef({ size, hash }))) {
      const text = `a file of ${size} bytes needs ${chunkCountOf(size)} chunk hashes of 32 bytes each`;
      throw new LatticeError("invalid-argument", text);
    }
    const list = encodeList(size, hashes);
    const chunks = decodeList(list, size, this.#blobs.extraBytes);
    for (const [index, chunk] of chunks.entries()) {
      if (!this.#blobs.has(chunk)) {
        const text = `chunk ${index} of the file is missing, or does not have ${chunk.bytes - this.#blobs.extraBytes} bytes: put the file again`;
        throw new LatticeError("failed-precondition", text);
      }
      this.#collector.noteUpload(chunk.name);
    }
    const file = { size, hash: await this.addBlob(list) };
    this.#blobs.noteList(file, list);
    await this.flush();
    this.#forgetOldUploads();
    this.#added.delete(keyOf(file));
    this.#added.set(keyOf(file), { blobs: [listOf(file), ...chunks], atMs: this.#host.clock.now() });
    return file;
  }

  /**
   * Resolves when the whole file is here and durable. It treats the content like an upload: that verifies the chunks
   * that are here, and keeps them from being freed before a write names them.
   *
   * Later writes wait for that write. So a file that has just been uploaded is not read again.
   */
  async hold(file: FileRef, signal: AbortSignal = new AbortController().signal): Promise<void> {
    this.#forgetOldUploads();
    const added = this.#added.get(keyOf(file))?.blobs;
    if (added?.every((blob) => this.#blobs.has(blob)) === true) {
      for (const { name } of added) this.#collector.noteUpload(name);
    } else {
      const hashes: Uint8Array[] = [];
      for await (const blob of this.fetcher.blobsOf(file, { signal })) hashes.push(await this.addBlob(blob));
      await this.addFile(file.size, hashes.slice(1));
    }
    this.#added.delete(keyOf(file));
  }

  /** Whether a file fits without the reserve of the disk. */
  hasRoomFor(file: FileRef): Promise<boolean> {
    return this.#blobs.hasRoomFor(file);
  }

  /**
   * Takes the list and then the chunks of a file from a peer that this node cannot ask. Resolves when they are durable. Throws
   * `corrupt` at the first blob that is not the expected one.
   */
  async receive(file: FileRef, nextBlob: () => Promise<Uint8Array>): Promise<void> {
    const take = async ({ name, bytes }: BlobRef): Promise<Uint8Array> => {
      const blob = await nextBlob();
      if (blob.length !== bytes || toHex(sha256(blob)) !== name) throw invalidFile();
      await this.addBlob(blob);
      return blob;
    };
    const list = await take(listOf(file));
    for (const chunk of decodeList(list, file.size, this.#blobs.extraBytes)) await take(chunk);
    await this.flush();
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
    const members = this.#host.storeHolders();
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
    return {
      fetch: this.#host.fetchMode(),
      files,
      storedBytes,
      unusedBytes,
      problem: this.#prefetcher.problem,
    };
  }

  /** Whether there is content, but the state is incomplete, so that it is unknown which files the content belongs to. */
  get isUncounted(): boolean {
    return !this.#blobs.isEmpty && !this.#host.isSettled();
  }

  /** See `Dropper.entrusted`. */
  entrusted(): Promise<Reference[]> {
    return this.#dropper.entrusted();
  }

  /** The files that would be lost with this copy, because no member attests them now. */
  async unattested(signal?: AbortSignal): Promise<Reference[]> {
    const entrusted = await this.#dropper.entrusted();
    const files = entrusted.map(({ file }) => file);
    const unconfirmed = new Set(await this.copies.unconfirmed(files, { attest: true, signal }));
    return entrusted.filter(({ file }) => unconfirmed.has(file));
  }

  /** Frees the chosen files if other members attest them. A later read fetches them again. */
  async drop(isChosen: (reference: Reference) => boolean, signal: AbortSignal): Promise<Dropped> {
    if (this.#host.fetchMode() === "always") {
      const text = reason`this node would fetch the files again at once: ${advice("fetch-on-demand", "fetch on demand instead")}`;
      throw new LatticeError("failed-precondition", text);
    }
    this.#assertSettled();
    // The chunks of a recent upload are protected from removal. A sweep ends that protection once a write has named them.
    await this.#collector.sweep();
    const dropped = await this.#dropper.drop(isChosen, signal);
    this.#prefetcher.retry();
    return dropped;
  }

  /** Frees what nothing refers to, without the grace period. Returns the number of bytes. */
  async free(): Promise<number> {
    this.#assertSettled();
    const freedBytes = await this.#collector.sweep(0);
    this.#prefetcher.retry();
    return freedBytes;
  }

  /** Frees what has been unused for this long. Does nothing while the state is incomplete. */
  async freeUnusedFor(durationMs: number): Promise<void> {
    await this.#collector.sweep(durationMs);
  }

  /** To be called when the state may have changed. A store without files sets no timer. */
  noteWrite(): void {
    const { held, holders } = this.#notes;
    const hasWork =
      !this.#blobs.isEmpty || held.size + holders.size > 0 || this.#host.fetchMode() === "always";
    if (hasWork && !this.#closing.signal.aborted) this.#settling.start(this.#settleMs);
  }

  /** To be called when the fetch mode has changed, or with a member that has connected. */
  wake(member?: PubKey): void {
    this.#prefetcher.retry();
    if (member === undefined) return;
    this.#tasks.start("ask a member about its files", async () => {
      await this.copies.recheck(member);
      this.#depositor.wake();
    });
  }

  /** To be called when a member turns out not to have the store. */
  forgetHolder(member: PubKey): void {
    this.#notes.forgetPeer(toHex(member));
    this.noteWrite();
  }

  async close(): Promise<void> {
    this.#closing.abort(storeClosed());
    this.#peers.close();
    // The notes must list an upload even if the program ends right after it. If this fails, the next start lists it.
    if (this.#hasUploaded) await this.#noteHeld().catch(() => undefined);
    await this.#blobs.close();
    await this.#notes.close();
  }

  #forgetOldUploads(): void {
    for (const [key, { atMs }] of this.#added) {
      if (Math.abs(this.#host.clock.now() - atMs) < UPLOAD_MS) return;
      this.#added.delete(key);
    }
  }

  #assertSettled(): void {
    if (this.#host.isSettled()) return;
    const text =
      "this node does not have the whole state of the store, so it cannot tell which files are unused";
    throw new LatticeError(
      "failed-precondition",
      reason`${text}: see ${advice("show-status", "the status of the store")}`,
    );
  }

  async #noteHeld(): Promise<void> {
    await this.#cutFiles.noteHeld(this.#blobs);
    if (this.#blobs.isEmpty) return;
    const { references, complete } = await this.#stock.list();
    for (const key of complete) {
      const file = this.#notes.held.has(key) ? undefined : references.get(key)?.file;
      if (file !== undefined && !this.#dropper.isDropping(key) && (await this.#blobs.isComplete(file)))
        this.#notes.noteHeld(key, true);
    }
  }

  async #settle(): Promise<void> {
    await this.#cutFiles.noteHeld(this.#blobs);
    const references = this.#host.references();
    if (references === this.#settled) return await this.#notes.save();
    this.#settled = references;
    this.#settleMs = Math.round(SETTLE_MS * Math.max(1, references.size / SETTLE_FILE_COUNT));
    this.#prefetcher.wake();
    await this.#noteHeld();
    this.#depositor.wake();
    await this.#collector.sweep();
  }
}

function checkChunkSize({ length }: Uint8Array, bytesMax: number): void {
  if (length === 0 || length > bytesMax)
    throw new LatticeError("invalid-argument", `a chunk has 1 to ${bytesMax} bytes, not ${length}`);
}
