/** The files of all stores of a node. Service. */
import type { Store } from "@lattice/kernel";
import { equalBytes, LatticeError, toHex, type Clock, type PubKey, type StoreId } from "@lattice/model";
import type { Channel, Transport } from "@lattice/net";
import type { BlobStorage } from "./blob-storage.ts";
import { storeClosed } from "./blobs.ts";
import { HAND_OVER_MS, SERVED_PER_PEER_COUNT_MAX } from "./limits.ts";
import { FILES_PROTOCOL } from "./protocol.ts";
import { referencesOf } from "./references.ts";
import { serveChannel } from "./serve-channel.ts";
import { StoreFiles } from "./store-files.ts";
import type { StoreHost } from "./store-host.ts";

/** The parts of a node that its files use. */
export interface FilesHost {
  readonly clock: Clock;
  readonly transport: Transport;
  readonly catalog: {
    entryOf(
      store: Store,
    ): { readonly row: { isRecovering: boolean; isReturning?: boolean | undefined } } | undefined;
    rootOf(store: Store): { readonly row: { leaving?: object | undefined } } | undefined;
  };
  readonly membership: {
    peersOf(store: Store): PubKey[];
    mayRead(store: Store, peer: PubKey): boolean;
  };
  readonly connector: {
    sessions(store: Store): readonly { readonly peer: PubKey }[];
    retryNow(store: Store): void;
    attempt(store: Store, peer: PubKey, signal: AbortSignal): Promise<unknown>;
  };
  readonly reach: {
    readonly dialler: {
      open(peer: PubKey, protocol: string, how: { signal: AbortSignal }): Promise<Channel>;
    };
  };
}

export class Files {
  readonly #host: FilesHost;
  readonly #storageOf: (id: StoreId) => BlobStorage;
  /** Undefined if opening has failed. */
  readonly #stores = new Map<Store, Promise<StoreFiles> | undefined>();
  readonly #handOvers = new Map<Store, Promise<boolean>>();
  readonly #servedCounts = new Map<string, number>();

  constructor(host: FilesHost, storageOf: (id: StoreId) => BlobStorage) {
    this.#host = host;
    this.#storageOf = storageOf;
    host.transport.handle(FILES_PROTOCOL, (channel) => void this.#serve(channel));
  }

  /** Throws `unimplemented` if the type of the store has no files. */
  async of(store: Store): Promise<StoreFiles> {
    if (store.type.files === undefined)
      throw new LatticeError("unimplemented", `a ${store.type.type} cannot hold files`);
    if (!this.#stores.has(store)) throw storeClosed();
    return await (this.#stores.get(store) ?? this.#open(store));
  }

  /** To be called when a store has opened. */
  add(store: Store): void {
    if (store.type.files !== undefined) void this.#open(store);
  }

  /** To be called when a session of a store has started. */
  noteMember(store: Store): void {
    this.#stores.get(store)?.then((files) => files.noteMember(), ignore);
  }

  /** The number of files that no other member is known to hold. With `asks`, connected members are asked first. */
  async onlyHereCount(store: Store, { asks = false } = {}): Promise<number> {
    if (store.type.files === undefined) return 0;
    const files = await this.of(store);
    if (asks) await store.rebuilt();
    if (asks) await files.copies.survey(files.referenced());
    return (await files.copies.onlyHere()).length;
  }

  /** Whether others hold all files that are here. With `asks`, they must say so now; a node outside the store cannot ask. */
  async areElsewhere(store: Store, { asks }: { asks: boolean }): Promise<boolean> {
    if (store.type.files === undefined) return true;
    await store.rebuilt();
    return await (await this.of(store)).areElsewhere({ asks });
  }

  /** Lets a connected member fetch the files that are only here. Returns whether none is left. Never rejects. */
  handOver(store: Store): Promise<boolean> {
    let running = this.#handOvers.get(store);
    if (running === undefined) {
      running = this.#handOver(store)
        .catch(() => false)
        .finally(() => this.#handOvers.delete(store));
      this.#handOvers.set(store, running);
    }
    return running;
  }

  /** Takes chunks and chunk lists from a backup. Resolves when they are durable. */
  async restore(store: Store, blobs: readonly Uint8Array[]): Promise<void> {
    const files = await this.of(store);
    for (const blob of blobs) await files.addBlob(blob);
    await files.flush();
  }

  /** Must be called before a store is closed. Nothing is written afterwards. */
  async drop(store: Store): Promise<void> {
    const opening = this.#stores.get(store);
    this.#stores.delete(store);
    await opening?.then((files) => files.close(), ignore);
  }

  async close(): Promise<void> {
    await Promise.all([...this.#stores.keys()].map((store) => this.drop(store)));
  }

  #open(store: Store): Promise<StoreFiles> {
    const opening = StoreFiles.open(this.#hostOf(store), this.#storageOf(store.id));
    this.#stores.set(store, opening);
    opening.then(
      (files) => follow(store, files),
      () => this.#stores.has(store) && this.#stores.set(store, undefined),
    );
    return opening;
  }

  #hostOf(store: Store): StoreHost {
    const { clock, catalog, membership, connector, reach } = this.#host;
    return {
      clock,
      genesisHash: store.genesisHash,
      references: referencesOf(store),
      isSettled: () => {
        const row = catalog.entryOf(store)?.row;
        const isWhole = row?.isRecovering === false && row.isReturning !== true;
        return isWhole && store.isOpen && !store.isRebuilding && store.replica.projection.paused === "";
      },
      isLeaving: () => catalog.rootOf(store)?.row.leaving !== undefined,
      members: () => membership.peersOf(store),
      connected: () => connector.sessions(store).map(({ peer }) => peer),
      mayRead: (peer) => membership.mayRead(store, peer),
      connect: (signal) => {
        connector.retryNow(store);
        return Promise.all(membership.peersOf(store).map((peer) => connector.attempt(store, peer, signal)));
      },
      dial: (peer, signal) => reach.dialler.open(peer, FILES_PROTOCOL, { signal }),
    };
  }

  async #handOver(store: Store): Promise<boolean> {
    if (await this.areElsewhere(store, { asks: true })) return true;
    if (this.#host.connector.sessions(store).length === 0) return false;
    const { copies } = await this.of(store);
    await copies.spread(await copies.unconfirmed(), {
      shortfall: (holders) => Math.max(0, 1 - holders.length),
      timeoutMs: HAND_OVER_MS,
      signal: new AbortController().signal,
    });
    return await this.areElsewhere(store, { asks: true });
  }

  async #serve(channel: Channel): Promise<void> {
    const { clock, membership } = this.#host;
    const peer = toHex(channel.peer);
    const count = this.#servedCounts.get(peer) ?? 0;
    if (count >= SERVED_PER_PEER_COUNT_MAX) return channel.abort();
    this.#servedCounts.set(peer, count + 1);
    const find = (hash: Uint8Array): Promise<StoreFiles> | undefined => {
      const store = [...this.#stores.keys()].find(({ genesisHash }) => equalBytes(genesisHash, hash));
      return store !== undefined && membership.mayRead(store, channel.peer) ? this.of(store) : undefined;
    };
    await serveChannel(channel, { clock, find });
    const left = this.#servedCounts.get(peer)! - 1;
    if (left === 0) this.#servedCounts.delete(peer);
    else this.#servedCounts.set(peer, left);
  }
}

/** Whether an error of a fetch means that the file cannot be had now. */
export function isLost(error: unknown): boolean {
  return ["unavailable", "corrupt"].includes(LatticeError.from(error).code);
}

function follow(store: Store, files: StoreFiles): void {
  const note = (): void => files.noteWrite();
  store.listen({ witnessed: note, systemChanged: note, takenBack: note, projectionPaused: note });
  if (store.isRebuilding) store.rebuilt().then(note, ignore);
}

function ignore(): void {}
