/**
 * Keeps the logs that checkpoints have replaced, the *archives*, for as long as they may be needed, and then
 * deletes them (pruning.md §6). They let users read the past, and let an admin go back to an earlier checkpoint.
 * Service.
 *
 * A caller of a method that reads or deletes archives must have the store's turn in `Pruning`, because an archive
 * can be open only once.
 */
import { equalBytes, formatStoreId, hlcToMs, LatticeError, type Clock, type StoreId } from "@lattice/model";
import type { Files } from "@lattice/files";
import type { Store, Tip } from "@lattice/kernel";
import {
  archivesOf,
  lineOf,
  offerArchive,
  replacedBy,
  reviewArchive,
  timeText,
  withArchive,
  type ArchiveReview,
  type Checkpoint,
} from "@lattice/kernel/internal/pruning";
import type { Storage } from "@lattice/storage";
import { ERASED_FILES_LAG_MS, ERASURE_DELAY_MS } from "../../../limits.ts";
import type { Connector } from "../../../sessions/connector.ts";
import type { Inventory } from "../../../stores/inventory.ts";
import type { Disputes } from "./disputes.ts";
import { isOnlyHolder, type HolderSources } from "./is-only-holder.ts";
import type { KnownCheckpoints } from "./known-checkpoints.ts";

export interface ArchiveRetentionOptions extends HolderSources {
  readonly clock: Clock;
  readonly inventory: Inventory;
  readonly connector: Connector;
  readonly known: KnownCheckpoints;
  readonly disputes: Disputes;
  readonly keeping?: unknown;
  readonly files?: Files | undefined;
}

export interface Archive extends ArchiveReview {
  /** The time of the switch that has made it, which is its name. */
  readonly switchedMs: number;
  /** It holds what an erasure has erased, so nothing reads it except a repair. */
  readonly isErased: boolean;
  /** The latest writes that it has or covers, and that the store lacks now. */
  readonly lacked: readonly Tip[];
}

export class ArchiveRetention {
  readonly #options: ArchiveRetentionOptions;
  readonly #reviews = new WeakMap<Store, Map<number, ArchiveReview>>();

  constructor(options: ArchiveRetentionOptions) {
    this.#options = options;
  }

  /** How long this node's owner wants archives kept; undefined for the store's window. */
  keepMs(id: StoreId): number | undefined {
    const text = this.#options.inventory.setting(keyOf(id));
    return text === undefined || text === "" ? undefined : Number(text);
  }

  setKeepMs(id: StoreId, keepMs: number | undefined): Promise<void> {
    return this.#options.inventory.putSetting(keyOf(id), `${keepMs ?? ""}`);
  }

  /** Oldest first, as of the last `review`. */
  list(store: Store): Archive[] {
    const checkpoints = this.#options.known.of(store);
    const erasure = this.#options.known.own(store)?.erasure ?? 0;
    const replaced = replacedBy(this.#options.known.own(store));
    const archives: Archive[] = [];
    let isErased = false;
    for (const [switchedMs, review] of [...(this.#reviews.get(store) ?? [])].toReversed()) {
      const basis = checkpoints?.get(review.checkpoint?.name);
      isErased ||= (basis?.erasure ?? 0) < erasure;
      // What a cut checkpoint claims to cover may never have existed. Nobody misses that of former members, and a keeper cannot ask.
      const isGivenUp = ({ author, isCovered }: (typeof review.tips)[number]): boolean =>
        this.#options.keeping === undefined
          ? isCovered && basis?.counts === false && !store.roster.can(author, "read")
          : basis !== undefined && (!basis.counts || replaced.some((name) => equalBytes(name, basis.name)));
      const real = review.tips.filter((tip) => !isGivenUp(tip));
      archives.unshift({
        ...review,
        switchedMs,
        isErased,
        lacked: real.filter((tip) => !store.history.holds(tip)),
      });
    }
    return archives;
  }

  /** Like `list`, but first reads the archives that it has not read yet. */
  async review(store: Store): Promise<Archive[]> {
    const archives = archivesOf(store.place!);
    const reviews: { name: number; review: ArchiveReview }[] = [];
    // Newest first, because each archive is compared with what the log after it covers.
    for (const name of archives.list().toReversed()) {
      const next = (): readonly Tip[] =>
        reviews[0]?.review.coveredTips ?? store.history.snapshot?.coverage.tips() ?? [];
      const known = this.#reviews.get(store)?.get(name);
      const review =
        known ?? (await withArchive(archives, name, (archive) => reviewArchive(archive, next())));
      reviews.unshift({ name, review });
    }
    this.#reviews.set(store, new Map(reviews.map(({ name, review }) => [name, review])));
    return store.isOpen ? this.list(store) : [];
  }

  /** Offers the store what it lacks of the archives. Other members may have brought the parents meanwhile. */
  async offerLacked(store: Store): Promise<void> {
    for (const { switchedMs, lacked } of await this.review(store))
      if (lacked.length > 0)
        await withArchive(archivesOf(store.place!), switchedMs, (archive) => offerArchive(archive, store));
  }

  /** Opens the archive that has the state at a time before the store's snapshot. Throws if there is none. */
  async read<T>(store: Store, atMs: number, use: (archive: Storage) => Promise<T>): Promise<T> {
    const all = await this.review(store);
    if (!store.isOpen) throw new LatticeError("closed", "the store is closed");
    let earliestMs = hlcToMs(store.history.snapshot!.coverage.latest);
    for (const { switchedMs, since, isErased, isWhole } of all.toReversed()) {
      if (isErased || !isWhole) break;
      if (hlcToMs(since) <= atMs) return await withArchive(archivesOf(store.place!), switchedMs, use);
      earliestMs = Math.min(earliestMs, hlcToMs(since));
    }
    const earliest = timeText(earliestMs);
    const isErasure =
      all.findLast(({ isErased, isWhole }) => isErased || !isWhole)?.isErased ??
      this.#beginsAtErasure(store, all);
    throw new LatticeError(
      "failed-precondition",
      isErasure
        ? `an admin has erased the store's past from before ${earliest}: give a later time`
        : `this node does not have the store's past from before ${earliest}: give a later time, or ask a member that keeps its archives for longer`,
      { details: { earliest } },
    );
  }

  async deleteExpired(store: Store): Promise<void> {
    const all = await this.review(store);
    const archives = archivesOf(store.place!);
    const erasedMs = all.findLast(({ isErased }) => isErased)?.switchedMs ?? -Infinity;
    const sinceErasureMs = this.#options.clock.now() - erasedMs - ERASED_FILES_LAG_MS;
    // This only notes what is unused now, because the process may end before the next sweep.
    if (sinceErasureMs < 0) await this.#freeFiles(store, Infinity);
    // Oldest first, because a repair needs every archive after the one that it starts from.
    for (const archive of all) {
      if (!this.#isExpired(store, archive, all)) break;
      if (archive.isErased) {
        // Content that has been unused since the erasure does not get the rest of its grace period.
        await this.#freeFiles(store, Math.max(0, sinceErasureMs));
        archives.removeSetAside?.();
      }
      archives.remove(archive.switchedMs);
      this.#reviews.get(store)!.delete(archive.switchedMs);
    }
  }

  /** When the archives from before the last erasure go, unless something holds them. Undefined if there are none. */
  erasedUntilMs(store: Store, all: readonly Archive[] = this.list(store)): number | undefined {
    const last = all.findLast(({ isErased }) => isErased);
    return last && last.switchedMs + Math.min(store.history.windowMs!, ERASURE_DELAY_MS);
  }

  /** Whether the archives from before the last erasure outlast their time. */
  isErasureHeld(store: Store): boolean {
    const erased = this.list(store).filter(({ isErased }) => isErased);
    const isHeld = this.keepMs(store.id) !== undefined || !this.#isSettled(store);
    return erased.some((archive) => isHeld || this.hasOwnWrites(store, archive));
  }

  /** Whether the archive may be the only place with a write of this node. */
  hasOwnWrites({ author }: Store, { lacked, hasUnproven }: Archive): boolean {
    return hasUnproven || lacked.some((tip) => equalBytes(tip.author, author));
  }

  /** Whether the store is on a checkpoint that the root knows, and that no revocation disputes. */
  #isSettled(store: Store): boolean {
    return this.#options.known.own(store) !== undefined && this.#options.disputes.of(store) === undefined;
  }

  #beginsAtErasure(store: Store, [oldest]: readonly Archive[]): boolean {
    const first = oldest === undefined ? store.history.snapshot?.ref : oldest.checkpoint;
    return this.#options.known.of(store)?.get(first?.name)?.isErasure === true;
  }

  async #freeFiles(store: Store, unusedMs: number): Promise<void> {
    try {
      await (await this.#options.files?.ifUsed(store))?.freeUnusedFor(unusedMs);
    } catch {
      // The archives must go anyway. A later sweep frees the content.
    }
  }

  #isExpired(store: Store, archive: Archive, all: readonly Archive[]): boolean {
    const { clock, known } = this.#options;
    const keepMs = this.keepMs(store.id);
    if (keepMs === 0) return true;
    if (!this.#isSettled(store) || this.hasOwnWrites(store, archive)) return false;
    if (archive.isErased && keepMs === undefined) return clock.now() >= this.erasedUntilMs(store, all)!;
    const isOld = clock.now() >= archive.switchedMs + (keepMs ?? store.history.windowMs!);
    return isOld && archive.lacked.length === 0 && this.#isAgreed(store, known.own(store)!);
  }

  /** Whether another member is on this checkpoint, and no connected one is on a rival. Otherwise the team may still go back. */
  #isAgreed(store: Store, own: Checkpoint): boolean {
    const { connector, known } = this.#options;
    const sessions = connector.sessions(store);
    const line = lineOf(own);
    const hasRival = sessions.some(({ apart }) => {
      const theirs = apart && known.of(store)?.get(apart.checkpoint);
      return theirs !== undefined && !line.includes(theirs) && !lineOf(theirs).includes(own);
    });
    return !hasRival && (sessions.some(({ isLive }) => isLive) || isOnlyHolder(store, this.#options));
  }
}

function keyOf(id: StoreId): string {
  return `archive-for/${formatStoreId(id)}`;
}
