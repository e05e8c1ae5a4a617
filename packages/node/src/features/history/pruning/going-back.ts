/**
 * Takes a store back to an earlier checkpoint, with an archive of any member or keeper (pruning.md §8). Service.
 *
 * The admin repeats that checkpoint's snapshot in a better one. Nodes with archives then bring the later writes back, and the cuts
 * apply to them. If that undoes an erasure which counts, the store is erased again.
 */
import type { Store } from "@lattice/kernel";
import { lineOf, type Checkpoint } from "@lattice/kernel/internal/pruning";
import { advice, bytesKey, LatticeError, reason, type StoreId } from "@lattice/model";
import { syncWithPeer } from "../../../sessions/peer-sync.ts";
import type { Turns } from "../../../turns.ts";
import type { ChildCuts } from "../../membership/members/child-cuts.ts";
import type { ArchiveRetention } from "./archive-retention.ts";
import type { ArchiveSources, Offer } from "./archive-sources.ts";
import type { Checkpointer } from "./checkpointer.ts";
import { mustEraseAgain, type Disputes } from "./disputes.ts";
import { shortName, type KnownCheckpoints } from "./known-checkpoints.ts";
import type { SessionPorts } from "../../../sessions/session-ports.ts";

interface GoingBackOptions extends SessionPorts {
  readonly childCuts: ChildCuts;
  readonly known: KnownCheckpoints;
  readonly archives: ArchiveRetention;
  readonly sources: ArchiveSources;
  readonly disputes: Disputes;
  readonly checkpointer: Checkpointer;
  readonly turns: Turns;
  /** Returns the store as it is open now. */
  readonly open: (id: StoreId) => Store;
}

export interface Return {
  /** Undefined for the start. */
  readonly basis: Checkpoint | undefined;
  /** What will do if no node has a whole archive: nothing, one of this node, or any. */
  readonly accepts: "whole" | "own" | "any";
  readonly signal: AbortSignal | undefined;
}

export class GoingBack {
  readonly #options: GoingBackOptions;

  constructor(options: GoingBackOptions) {
    this.#options = options;
  }

  /** Resolves with the store as it is open afterwards. Throws `not-found` or `failed-precondition` if no archive will do. */
  async run(first: Store, request: Return): Promise<Store> {
    const { clock, catalog, connector, childCuts, sources, checkpointer, turns, open } = this.#options;
    const { basis, accepts, signal } = request;
    const ofPeers = await sources.ofPeers(first, basis, signal);
    await turns.take(first.id, async () => {
      const store = open(first.id);
      const own = await sources.own(store, basis);
      const offers = [...(own ? [own] : []), ...ofPeers];
      const trusted = offers.filter(({ isWhole }) => isWhole || accepts === "any");
      const from = (trusted.length > 0 || accepts === "own" ? own : undefined) ?? trusted[0];
      if (from === undefined) throw this.#refusal(store, basis, offers);
      await checkpointer.goBack(store, {
        basis,
        replaces: this.#replaced(store, basis, { trusted, isOwnToo: own === undefined }),
        copy: (put, watched) => sources.copy(store, { basis, from, put, signal: watched }),
        signal,
      });
    });
    const holders = ofPeers.filter(({ passed }) => passed.length > 0).map(({ session }) => session!.peer);
    const store = open(first.id);
    for (const each of [catalog.openRootOf(store), store])
      await Promise.all(holders.map((peer) => syncWithPeer(each, peer, { clock, connector, signal })));
    await childCuts.follow(open(first.id));
    return open(first.id);
  }

  /** Erases again if going back has undone an erasure, unless writes are still missing. */
  async finish({ id }: Store, signal: AbortSignal | undefined): Promise<void> {
    const { known, archives, checkpointer, turns, open } = this.#options;
    await turns.take(id, async () => {
      const store = open(id);
      if (!mustEraseAgain(known.own(store)) || this.#options.disputes.of(store)) return;
      await archives.offerLacked(store);
      if (archives.list(store).every(({ lacked }) => lacked.length === 0))
        await checkpointer.write(store, { isErasure: true, signal });
    });
  }

  /** A node gives up what its checkpoint covers only if some node that has been on it has the writes. */
  #replaced(
    store: Store,
    basis: Checkpoint | undefined,
    { trusted, isOwnToo }: { trusted: readonly Offer[]; isOwnToo: boolean },
  ): Uint8Array[] {
    const { known } = this.#options;
    const kept = new Set(lineOf(basis).map(({ name }) => bytesKey(name)));
    const passed = trusted.flatMap((offer) =>
      offer.passed.flatMap((name) => lineOf(known.of(store)?.get(name))),
    );
    const names = [...passed, ...(isOwnToo ? lineOf(known.own(store)) : [])]
      .filter(({ name }) => !kept.has(bytesKey(name)))
      .flatMap(({ name, replaces }) => [name, ...replaces]);
    return [...new Map(names.map((name) => [bytesKey(name), name])).values()];
  }

  #refusal(store: Store, basis: Checkpoint | undefined, offers: readonly Offer[]): LatticeError {
    const name = shortName(basis?.name);
    if (offers.length > 0)
      return new LatticeError(
        "failed-precondition",
        reason`the archives from ${name} on lack some writes that later checkpoints cover: connect more members, or ${advice("force", "force it")} to go back without those`,
      );
    const own = [
      ...this.#options.archives.list(store).map(({ checkpoint }) => checkpoint),
      store.history.snapshot?.ref,
    ];
    const names = [...new Set(own.map((each) => shortName(each?.name)))].join(", ");
    return new LatticeError(
      "not-found",
      `neither this node nor a connected member or keeper has an archive from ${name} on: bring one online that has; this node has ${names}`,
    );
  }
}
