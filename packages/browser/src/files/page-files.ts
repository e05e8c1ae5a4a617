/** The files of the node in the leading tab, and what tabs can ask of them. Service. */
import { Files, type FilesHost } from "@lattice/files";
import type { Store } from "@lattice/kernel";
import { CHUNK_BYTES, formatStoreId, LatticeError, type FileRef, type PubKey } from "@lattice/model";
import type { Channel, Transport } from "@lattice/net";
import { NODE_FETCH_MS } from "../limits.ts";
import type { Lease } from "../storage/lease.ts";
import { HandOver, lacksOne } from "./hand-over.ts";
import { SavedBlobs } from "./saved-blobs.ts";

export class PageFiles extends Files {
  readonly #host: FilesHost;
  readonly #handOvers = new WeakMap<Store, HandOver>();

  /** `onHandler` gets the function that serves the channels of peers. */
  constructor(host: FilesHost, lease: Lease, onHandler: (serve: (channel: Channel) => void) => void) {
    const handle: Transport["handle"] = (_protocol, serve) => onHandler(serve);
    super({ ...host, transport: { handle } as Transport }, (id) => new SavedBlobs(lease, formatStoreId(id)));
    this.#host = host;
  }

  override add(store: Store): void {
    super.add(store);
    const isOnline = (): boolean => this.#host.connector.sessions(store).length > 0;
    if (store.type.files !== undefined) this.#handOvers.set(store, new HandOver(this, store, isOnline));
  }

  override wake(store: Store, member?: PubKey): void {
    super.wake(store, member);
    this.#handOvers.get(store)?.wake();
  }

  /** A page reaches only some members. So if its nodes lack the chunk, it asks one of them to fetch the file. */
  async readChunk(store: Store, file: FileRef, start: number, signal: AbortSignal): Promise<Uint8Array> {
    const { fetcher, spreader } = await this.of(store);
    const read = async (): Promise<Uint8Array> => {
      const end = Math.min(Number(file.size), start + CHUNK_BYTES);
      for await (const bytes of fetcher.read(file, { start, end, signal })) return bytes;
      return new Uint8Array(0);
    };
    try {
      return await read();
    } catch (error) {
      if (!isUnavailable(error)) throw error;
      if (this.#host.connector.sessions(store).length === 0) throw notHere(error);
    }
    await spreader.spread([file], { shortfall: lacksOne, timeoutMs: NODE_FETCH_MS, signal });
    return await read().catch((error: unknown) => {
      throw isUnavailable(error) ? notHere(error) : error;
    });
  }
}

function isUnavailable(error: unknown): boolean {
  return LatticeError.from(error).code === "unavailable";
}

function notHere(cause: unknown): LatticeError {
  const text =
    "the file is not complete in this browser, and no member that is online has the rest: try again when one that has it is online";
  return new LatticeError("unavailable", text, { cause });
}
