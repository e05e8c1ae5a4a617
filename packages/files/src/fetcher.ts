/** Reads files from this node's disk, and gets what is missing from members. What has arrived stays, so a new attempt resumes. */
import {
  advice,
  CHUNK_BYTES,
  LatticeError,
  reason,
  withTimeout,
  type FileRef,
  type PubKey,
} from "@lattice/model";
import type { Blobs } from "./disk/blobs.ts";
import { invalidFile, listOf, type BlobRef } from "./disk/chunk-list.ts";
import { isUnavailable } from "./is-unavailable.ts";
import { CONNECT_MS, WINDOW_COUNT } from "./limits.ts";
import type { Peers } from "./wire/peers.ts";
import type { StoreHost } from "./store-host.ts";
import { unlessAborted } from "./timers.ts";

export interface FetchOptions {
  readonly signal: AbortSignal;
  /** Whether to ask only the members that are connected already. Default: false. */
  readonly isPassive?: boolean;
  /** Whether `fetch` throws `disk-full` instead of using the reserve of the disk. Default: false. */
  readonly keepsReserve?: boolean;
}

export interface ReadOptions extends FetchOptions {
  /** Default: 0. */
  readonly start?: number;
  /** Exclusive. Default: the end of the file. */
  readonly end?: number;
}

interface FetcherOptions {
  readonly host: StoreHost;
  readonly blobs: Blobs;
  readonly peers: Peers;
  readonly closing: AbortSignal;
  readonly onArrived: (name: string) => void;
  /** Called when a fetch has completed a file, with the members that sent parts of it. */
  readonly onComplete: (file: FileRef, sources: readonly PubKey[]) => void;
}

interface Obtained {
  readonly bytes: Uint8Array;
  /** The member that sent the blob; undefined if it was on this node's disk. */
  readonly source?: PubKey;
}

export class Fetcher {
  readonly #options: FetcherOptions;
  /** Readers of the same blob share one transfer. */
  readonly #arriving = new Map<string, Promise<Obtained | undefined>>();
  #connecting: Promise<unknown> | undefined;

  constructor(options: FetcherOptions) {
    this.#options = options;
  }

  /** Yields verified bytes in order. Throws `unavailable` if a part is neither here nor with a member that is online. */
  async *read(file: FileRef, options: ReadOptions): AsyncIterable<Uint8Array> {
    const { start = 0, end = Number(file.size) } = options;
    const first = Math.floor(start / CHUNK_BYTES);
    const chunks = (await this.#chunksOf(file, options)).slice(first, Math.ceil(end / CHUNK_BYTES));
    let at = first * CHUNK_BYTES;
    for await (const blob of this.#obtainAll(file, chunks, options)) {
      const bytes = this.#options.host.cipher?.open(blob) ?? blob;
      yield bytes.subarray(Math.max(0, start - at), end - at);
      at += bytes.length;
    }
  }

  /** Yields the list of a file, then its chunks, as they are stored. */
  async *blobsOf(file: FileRef, options: FetchOptions): AsyncIterable<Uint8Array> {
    yield (await this.#obtain(listOf(file), options)).bytes;
    yield* this.#obtainAll(file, await this.#chunksOf(file, options), options);
  }

  /** Resolves when the whole file is here and durable. */
  async fetch(file: FileRef, options: FetchOptions): Promise<void> {
    const { blobs } = this.#options;
    // Other stores fill the same disk meanwhile, so this is checked again after each chunk.
    const assertRoom = async (): Promise<void> => {
      if (options.keepsReserve !== true || (await blobs.isComplete(file))) return;
      if (!(await blobs.hasRoomFor(file))) throw noRoom();
    };
    await assertRoom();
    const missing = (await this.#chunksOf(file, options)).filter((chunk) => !blobs.has(chunk));
    for await (const _ of this.#obtainAll(file, missing, options)) await assertRoom();
    await blobs.flush();
  }

  /** Like `fetch`, but returns false if the file is unavailable now, or there is no room for it. */
  async tryFetch(file: FileRef, options: FetchOptions): Promise<boolean> {
    try {
      await this.fetch(file, options);
      return true;
    } catch (error) {
      if (isUnavailable(error) || LatticeError.from(error).code === "disk-full") return false;
      throw error;
    }
  }

  async #chunksOf(file: FileRef, options: FetchOptions): Promise<readonly BlobRef[]> {
    const { bytes } = await this.#obtain(listOf(file), options);
    return this.#options.blobs.noteList(file, bytes);
  }

  async *#obtainAll(
    file: FileRef,
    chunks: readonly BlobRef[],
    options: FetchOptions,
  ): AsyncIterable<Uint8Array> {
    const { blobs, onComplete } = this.#options;
    const window: Promise<Obtained>[] = [];
    const sources = new Map<string, PubKey>();
    for (let next = 0; next < chunks.length || window.length > 0;) {
      for (; next < chunks.length && window.length < WINDOW_COUNT; next++) {
        window.push(this.#obtain(chunks[next]!, options));
        // The loop reports only the first error.
        window.at(-1)!.catch(() => undefined);
      }
      const { bytes, source } = await window.shift()!;
      if (source !== undefined) sources.set(String(source), source);
      if (window.length === 0 && sources.size > 0 && (await blobs.isComplete(file)))
        onComplete(file, [...sources.values()]);
      yield bytes;
    }
  }

  async #obtain(blob: BlobRef, { signal, isPassive = false }: FetchOptions): Promise<Obtained> {
    signal.throwIfAborted();
    let found = await unlessAborted(this.#shared(blob), signal);
    if (found === undefined && !isPassive) {
      await unlessAborted(this.#connect(), signal);
      found = await unlessAborted(this.#shared(blob), signal);
    }
    this.#options.closing.throwIfAborted();
    if (found === undefined) throw this.#unavailable();
    if (found.bytes.length !== blob.bytes) throw invalidFile();
    return found;
  }

  #shared(blob: BlobRef): Promise<Obtained | undefined> {
    const key = `${blob.name}-${blob.bytes}`;
    let arriving = this.#arriving.get(key);
    if (arriving === undefined) {
      arriving = this.#find(blob).finally(() => this.#arriving.delete(key));
      this.#arriving.set(key, arriving);
    }
    return arriving;
  }

  async #find(blob: BlobRef): Promise<Obtained | undefined> {
    const { blobs, peers, onArrived } = this.#options;
    const bytes = await blobs.get(blob.name);
    if (bytes !== undefined) return { bytes };
    const fetched = await peers.get(blob);
    if (fetched === undefined) return undefined;
    onArrived(blob.name);
    await blobs.put(blob.name, fetched.bytes);
    return fetched;
  }

  #connect(): Promise<unknown> {
    const { host, closing } = this.#options;
    this.#connecting ??= withTimeout(
      { clock: host.clock, timeoutMs: CONNECT_MS, signal: closing },
      (signal) => host.connect(signal),
    ).finally(() => (this.#connecting = undefined));
    return this.#connecting;
  }

  #unavailable(): LatticeError {
    return new LatticeError(
      "unavailable",
      this.#options.host.members().length === 0
        ? "the file is missing or damaged on this node, and the store has no other member: put it again, or import a backup"
        : "the file is not complete on this node, and no member that is online has the rest: try again when one that has it is online",
    );
  }
}

function noRoom(): LatticeError {
  const text = reason`the disk is almost full, so this node fetches no files in the background: free some space, for example ${advice("drop-files", "by dropping files")}`;
  return new LatticeError("disk-full", text);
}
