/** The files of all stores of a node. Service. */
import type { Store } from "@lattice/kernel";
import { cipherOf } from "@lattice/kernel/internal";
import {
  equalBytes,
  LatticeError,
  toHex,
  type Clock,
  type FileRef,
  type PubKey,
  type Random,
  type StoreId,
} from "@lattice/model";
import type { Channel, Transport } from "@lattice/net";
import { chunkCipherOf } from "./chunk-cipher.ts";
import type { BlobStorage } from "./disk/blob-storage.ts";
import { storeClosed } from "./disk/blobs.ts";
import { isUnavailable } from "./is-unavailable.ts";
import { SERVED_PER_PEER_COUNT_MAX } from "./limits.ts";
import { FILES_PROTOCOL } from "./wire/protocol.ts";
import { cutReferencesOf, referencesOf } from "./references.ts";
import { serveChannel, type Served } from "./wire/serve-channel.ts";
import { StoreFiles } from "./store-files.ts";
import type { Reference, FetchMode, StoreHost } from "./store-host.ts";

/** The parts of a node that its files use. */
export interface FilesHost {
  readonly clock: Clock;
  readonly random: Random;
  readonly logged: StoreHost["logged"];
  readonly transport: Pick<Transport, "handle">;
  readonly catalog: {
    entryOf(
      store: Store,
    ): { readonly row: { isRecovering: boolean; isReturning?: boolean | undefined } } | undefined;
  };
  readonly receipts: {
    isWithdrawn(store: Store): boolean;
    isAbsent(store: Store, member: PubKey): boolean;
    isCertainlyAbsent(store: Store, member: PubKey): boolean;
  };
  readonly holderChanges?: { note(store: Store, what: "files"): void };
  readonly totals?: { noteFilePiece(): void };
  readonly fetchModes: {
    of(store: Store): FetchMode;
    set(store: Store, mode: FetchMode, how: { keepsBelow: boolean }): Promise<void>;
  };
  readonly membership: {
    peersOf(store: Store): PubKey[];
    mayRead(store: Store, peer: PubKey): boolean;
    isKeeper?(store: Store, peer: PubKey): boolean;
    revocationsOf?(store: Store, key: PubKey): readonly { readonly sinceMs: number }[];
  };
  readonly encryption?: {
    readonly keepers: {
      quotas: { noteUnfitFiles(store: Store, keeper: PubKey, files: readonly Reference[]): void };
    };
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

/** What a node needs of its files. A page offers the same, but loads the code on demand. */
export type Files = Pick<NodeFiles, keyof NodeFiles>;

export class NodeFiles {
  readonly #host: FilesHost;
  readonly #storageOf: (id: StoreId) => BlobStorage;
  readonly #adapt: ((store: Store) => Partial<StoreHost>) | undefined;
  /** Undefined if opening has failed. */
  readonly #stores = new Map<Store, Promise<StoreFiles> | undefined>();
  readonly #servedCounts = new Map<string, number>();

  /** With `adapt`, a keeper decides itself which files a store needs. */
  constructor(
    host: FilesHost,
    storageOf: (id: StoreId) => BlobStorage,
    adapt?: (store: Store) => Partial<StoreHost>,
  ) {
    this.#adapt = adapt;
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

  /** Like `of`, but undefined if this node certainly has no content of the store. */
  async ifUsed(store: Store): Promise<StoreFiles | undefined> {
    return store.type.files && (await this.of(store));
  }

  /** To be called when a store has opened. */
  add(store: Store): void {
    if (store.type.files === undefined) return;
    store.state?.useFileHolder((file, signal) => this.hold(store, file, signal));
    void this.#open(store);
  }

  /** See `StoreFiles.hold`. Returns false if no member online has the file. */
  async hold(store: Store, file: FileRef, signal: AbortSignal | undefined): Promise<boolean> {
    return await (await this.of(store)).hold(file, signal).then(
      () => true,
      (error: unknown) => (isUnavailable(error) ? false : Promise.reject(error)),
    );
  }

  /** See `StoreFiles.wake`. */
  wake(store: Store, member?: PubKey): void {
    this.#whenOpen(store, "wake the files", (files) => files.wake(member));
  }

  /** See `StoreFiles.forgetHolder`. */
  forgetHolder(store: Store, member: PubKey): void {
    this.#whenOpen(store, "forget a holder of files", (files) => files.forgetHolder(member));
  }

  /** Takes chunks and chunk lists from a backup. Resolves when they are durable. With `onlyUsed`, it skips those that the state does not refer to. */
  async restore(
    store: Store,
    blobs: readonly Uint8Array[],
    { onlyUsed = false }: { onlyUsed?: boolean } = {},
  ): Promise<void> {
    const files = await this.of(store);
    if (onlyUsed) await store.state?.rebuilt();
    for (const blob of blobs) if (!onlyUsed || (await files.usedBlobs.has(blob))) await files.addBlob(blob);
    await files.flush();
  }

  /** Must be called before a store is closed. Nothing is written afterwards. */
  async drop(store: Store): Promise<void> {
    const opening = this.#stores.get(store);
    this.#stores.delete(store);
    // If opening has failed, there is nothing to close.
    await opening?.then((files) => files.close(), ignore);
  }

  async close(): Promise<void> {
    await Promise.all([...this.#stores.keys()].map((store) => this.drop(store)));
  }

  #open(store: Store): Promise<StoreFiles> {
    const opening = StoreFiles.open(this.#hostOf(store), this.#storageOf(store.id));
    this.#stores.set(store, opening);
    opening.catch(() => this.#stores.has(store) && this.#stores.set(store, undefined));
    this.#whenOpen(store, "follow the writes to files", (files) => follow(store, files));
    return opening;
  }

  #whenOpen(store: Store, task: string, use: (files: StoreFiles) => unknown): void {
    // If opening fails, the next use of a file tries again and reports the error.
    this.#stores.get(store)?.then(use, ignore).catch(this.#host.logged(task));
  }

  #hostOf(store: Store): StoreHost {
    const { clock, catalog, membership, receipts, fetchModes, connector, reach, encryption } = this.#host;
    return {
      clock,
      random: this.#host.random,
      logged: this.#host.logged,
      genesisHash: store.genesisHash,
      assertInPlace: () => store.assertInPlace(),
      onPiece: () => this.#host.totals?.noteFilePiece(),
      references: referencesOf(store),
      cutReferences: cutReferencesOf(store, (author) => membership.revocationsOf?.(store, author) ?? []),
      isSettled: () => {
        const row = catalog.entryOf(store)?.row;
        const isWhole = row?.isRecovering === false && row.isReturning !== true;
        return isWhole && store.isOpen && store.state?.isComplete === true;
      },
      isWithdrawn: () => receipts.isWithdrawn(store),
      fetchMode: () => fetchModes.of(store),
      fetchAlways: () => fetchModes.set(store, "always", { keepsBelow: true }),
      members: () => membership.peersOf(store),
      storeHolders: () => membership.peersOf(store).filter((peer) => !receipts.isAbsent(store, peer)),
      possibleHolders: () =>
        membership.peersOf(store).filter((peer) => !receipts.isCertainlyAbsent(store, peer)),
      onHolders: () => this.#host.holderChanges?.note(store, "files"),
      connected: () => connector.sessions(store).map(({ peer }) => peer),
      mayRead: (peer) => membership.mayRead(store, peer),
      connect: (signal) => {
        connector.retryNow(store);
        return Promise.all(membership.peersOf(store).map((peer) => connector.attempt(store, peer, signal)));
      },
      dial: (peer, signal) => reach.dialler.open(peer, FILES_PROTOCOL, { signal }),
      cipher: chunkCipherOf(store),
      keepers: () =>
        cipherOf(store) && store.isOpen && store.roster.can(store.author, "write")
          ? connector
              .sessions(store)
              .flatMap(({ peer }) => (membership.isKeeper?.(store, peer) ? [peer] : []))
          : [],
      isCarrier: () => store.isOpen && store.roster.can(store.author, "admin"),
      onUnfit: (keeper, files) => encryption?.keepers.quotas.noteUnfitFiles(store, keeper, files),
      ...this.#adapt?.(store),
    };
  }

  async #serve(channel: Channel): Promise<void> {
    const { clock, membership } = this.#host;
    const peer = toHex(channel.peer);
    const count = this.#servedCounts.get(peer) ?? 0;
    if (count >= SERVED_PER_PEER_COUNT_MAX) return channel.abort();
    this.#servedCounts.set(peer, count + 1);
    const find = (hash: Uint8Array): Promise<Served> | undefined => {
      const store = [...this.#stores.keys()].find(({ genesisHash }) => equalBytes(genesisHash, hash));
      return store !== undefined && membership.mayRead(store, channel.peer)
        ? this.of(store).then(({ responder }) => responder)
        : undefined;
    };
    await serveChannel(channel, { clock, find });
    const left = this.#servedCounts.get(peer)! - 1;
    if (left === 0) this.#servedCounts.delete(peer);
    else this.#servedCounts.set(peer, left);
  }
}

async function follow(store: Store, files: StoreFiles): Promise<void> {
  const note = (): void => files.noteWrite();
  store.listen({ witnessed: note, systemChanged: note, takenBack: note, projectionPaused: note });
  // The store reports a rebuild that fails.
  if (store.gate.find("rebuilding")) await store.state?.rebuilt().then(note, ignore);
}

function ignore(): void {}
