/**
 * Finds the snapshot of an earlier checkpoint, which an admin needs to go back to it (pruning.md §8). Service.
 *
 * That snapshot is in an *archive*: an old log that this node or a peer still keeps. This class asks the peers for
 * theirs, and answers such requests. The store's *turn* is the lock that `Pruning` has for each store.
 */
import type { Store } from "@lattice/kernel";
import {
  archivedPart,
  archivesOf,
  copiedSnapshot,
  copyArchivedSnapshot,
  emptySnapshot,
  withArchive,
  type Checkpoint,
  type SnapshotSource,
} from "@lattice/kernel/internal/pruning";
import { equalBytes, withTimeout, type Hash, type PubKey } from "@lattice/model";
import type { sync } from "@lattice/proto";
import type { SessionPort } from "@lattice/sync";
import { ARCHIVE_WAIT_MS } from "../../../limits.ts";
import { syncWithPeer } from "../../../sessions/peer-sync.ts";
import type { Archive, ArchiveRetention } from "./archive-retention.ts";
import type { Disputes } from "./disputes.ts";
import { snapshotsOf } from "./snapshot-extensions.ts";
import { fetchPart, answerInTime } from "./switches.ts";
import type { SessionPorts } from "../../../sessions/session-ports.ts";

interface ArchiveSourcesOptions extends SessionPorts {
  readonly archives: ArchiveRetention;
  readonly disputes: Disputes;
}

/** What one node has of the time since a checkpoint. */
export interface Offer extends sync.ArchiveOffer {
  /** Undefined for this node. */
  readonly session: SessionPort | undefined;
}

type Put = Parameters<SnapshotSource>[0];

/** Stands for the start of the history in place of the name of a checkpoint. */
const START = new Uint8Array(0);
const NO_PART = new Uint8Array(0);

export class ArchiveSources {
  readonly #options: ArchiveSourcesOptions;

  constructor(options: ArchiveSourcesOptions) {
    this.#options = options;
  }

  /** Asks all connected peers. Must not have the store's turn, because they may be asking too. */
  async ofPeers(
    store: Store,
    basis: Checkpoint | undefined,
    signal: AbortSignal | undefined,
  ): Promise<Offer[]> {
    const { clock, catalog, connector } = this.#options;
    const root = catalog.openRootOf(store);
    const ask = async (peer: PubKey, over: AbortSignal): Promise<Offer[]> => {
      // The peer gives out an erased archive only if it knows of the revocation.
      await syncWithPeer(root, peer, { clock, connector, signal: over });
      const session = await connector.attempt(store, peer, over);
      const offer = session && (await answerInTime(snapshotsOf(session).offerOf(basis?.name ?? START), over));
      return offer ? [{ ...offer, session }] : [];
    };
    const peers = connector.sessions(root).map(({ peer }) => peer);
    const offers = await withTimeout({ clock, timeoutMs: ARCHIVE_WAIT_MS, signal }, (over) =>
      Promise.allSettled(peers.map((peer) => ask(peer, over))),
    );
    signal?.throwIfAborted();
    // A peer that is gone offers nothing.
    return offers.flatMap((offer) => (offer.status === "fulfilled" ? offer.value : []));
  }

  /** Needs the store's turn. */
  async own(store: Store, basis: Checkpoint | undefined): Promise<Offer | undefined> {
    const run = await this.#runFrom(store, basis?.name ?? START);
    return run && { ...this.#offerOf(store, run), session: undefined };
  }

  /** Puts the snapshot unchanged, and resolves with its hash. Needs the store's turn. */
  async copy(
    store: Store,
    {
      basis,
      from,
      put,
      signal,
    }: { basis: Checkpoint | undefined; from: Offer; put: Put; signal: AbortSignal },
  ): Promise<Hash> {
    if (basis === undefined) return await emptySnapshot({ put, type: store.type });
    const { session } = from;
    const copyWith = async (get: (index: number) => Uint8Array | Promise<Uint8Array>): Promise<Hash> =>
      (await copiedSnapshot(basis, get)(put)).snapshot;
    if (session !== undefined)
      return await copyWith((index) =>
        fetchPart(session, index, { ...this.#options, archive: basis.name, signal }),
      );
    const [archive] = (await this.#runFrom(store, basis.name))!;
    if (archive === undefined) return await copyWith((index) => store.history.snapshot!.part(index));
    return await copyArchivedSnapshot(archivesOf(store.place!), archive.switchedMs, {
      put,
      type: store.type,
    });
  }

  /** Answers a request of a peer. Needs the store's turn. */
  async serve(
    { store, peer }: SessionPort,
    name: Uint8Array,
    index: number,
  ): Promise<sync.SnapshotPart | undefined> {
    const run =
      store.isOpen && store.roster.can(peer, "admin") ? await this.#runFrom(store, name) : undefined;
    const archive = run?.[0];
    if (run === undefined || (archive?.isErased && !this.#options.disputes.of(store))) return undefined;
    const part = archive
      ? await withArchive(archivesOf(store.place!), archive.switchedMs, (old) => archivedPart(old, index))
      : presentPart(store, index);
    return { part: part ?? NO_PART, offer: this.#offerOf(store, run) };
  }

  /** The archive that begins at the checkpoint, and all later ones. Empty if the present log begins there. */
  async #runFrom(store: Store, name: Uint8Array): Promise<Archive[] | undefined> {
    if (equalBytes(store.history.snapshot?.ref.name ?? START, name)) return [];
    const all = await this.#options.archives.review(store);
    const at = all.findLastIndex(({ checkpoint }) => equalBytes(checkpoint?.name ?? START, name));
    return at < 0 ? undefined : all.slice(at);
  }

  #offerOf(store: Store, run: readonly Archive[]): sync.ArchiveOffer {
    const names = [
      ...run.slice(1).map(({ checkpoint }) => checkpoint?.name),
      store.history.snapshot?.ref.name,
    ];
    const passed = run.length === 0 ? [] : names.filter((name) => name !== undefined);
    return { passed, isWhole: run.length > 0 && run.every(({ isWhole }) => isWhole) };
  }
}

function presentPart({ history: { snapshot } }: Store, index: number): Uint8Array | undefined {
  return snapshot && index < snapshot.partCount ? snapshot.part(index) : undefined;
}
