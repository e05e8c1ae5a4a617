/**
 * Chooses the sessions of a store that bring new intentions, so that each arrives once (weaver.md §6). Driver.
 *
 * A node sorts itself and its peers by key and reads the list as a heap. It takes new intentions from its parent and its
 * children there. Nodes with the same view, which is that list, thus build one spanning tree without talking about it.
 * If views differ, a session is used when either side counts the other as its neighbour.
 * As in Plumtree, the other sessions carry announcements, and one of them steps in if something announced does not arrive.
 *
 * The tree affects only speed and cost. Comparisons make the nodes agree, whatever its shape.
 */
import {
  bytesKey,
  type Clock,
  compareBytes,
  concatBytes,
  type IntentionId,
  LatticeError,
  sha256,
} from "@lattice/model";
import type { Store, Tip } from "@lattice/kernel";
import {
  BUSY_PATIENCE_TICKS,
  FLOOD_SESSIONS_MAX,
  HAVE_COUNT_MAX,
  REPAIR_TICKS,
  REPAIRS_MAX,
  TREE_FANOUT,
  TREE_TICK_MS,
  VIEW_BYTES,
} from "../limits.ts";
import type { TreeLink } from "./tree-link.ts";

interface Shape {
  readonly view: Uint8Array;
  readonly neighbours: ReadonlySet<TreeLink>;
}

export class PushTree {
  readonly #store: Store;
  readonly #clock: Clock;
  readonly #links = new Set<TreeLink>();
  /** Sessions that have stepped in, oldest first. */
  #repairs: { readonly link: TreeLink; ticksLeft: number }[] = [];
  /** Undefined after the sessions have changed. */
  #shape: Shape | undefined;
  /** The end of the log at the last tick. */
  #tickWseq = 0;
  #cancelTimer: (() => void) | undefined;

  constructor({ store, clock }: { store: Store; clock: Clock }) {
    this.#store = store;
    this.#clock = clock;
    store.listen({ witnessed: () => this.wake(), released: () => this.wake() });
  }

  /** Adds a session that has become live. */
  add(link: TreeLink): void {
    this.#links.add(link);
    this.#shape = undefined;
    this.wake();
  }

  remove(link: TreeLink): void {
    this.#links.delete(link);
    this.#shape = undefined;
    if (this.#links.size > 0) return this.wake();
    this.#cancelTimer?.();
    this.#cancelTimer = undefined;
  }

  /** Call this when there may be something to announce or to repair. */
  wake(): void {
    if (this.#cancelTimer !== undefined) return;
    if (this.#links.size <= FLOOD_SESSIONS_MAX && !this.#links.values().some(({ isLazy }) => isLazy)) return;
    this.#cancelTimer = this.#clock.after(TREE_TICK_MS, () => {
      this.#cancelTimer = undefined;
      try {
        this.#tick();
      } catch (error) {
        // The store is closed or damaged. It reports that itself, and its sessions end.
        if (!(error instanceof LatticeError)) throw error;
      }
    });
  }

  #tick(): void {
    const { view, neighbours } = (this.#shape ??= this.#findShape());
    this.#repair();
    const tips = this.#store.durableTips();
    const peers = new Set(this.#links.values().map(({ peer }) => bytesKey(peer)));
    const news = {
      view,
      all: latestIds(tips),
      rest: latestIds(tips.filter(({ author }) => !peers.has(bytesKey(author)))),
    };
    for (const link of this.#links) {
      link.claim(neighbours.has(link));
      if (neighbours.has(link) || link.isClaimed || this.#repairs.some((repair) => repair.link === link))
        link.graft();
      else link.prune(view);
      link.announce(news);
    }
    if (this.#links.values().some(({ isWaiting }) => isWaiting)) this.wake();
  }

  /** Adds one session at a time, because it usually brings what the others have announced, too. */
  #repair(): void {
    const { wseq } = this.#store.log.head;
    // While other writes arrive, the tree is more likely slow than broken, and duplicates would slow it further.
    const patience = wseq === this.#tickWseq ? 1 : BUSY_PATIENCE_TICKS;
    this.#tickWseq = wseq;
    const [overdue] = [...this.#links].filter((link) => link.tick() >= patience);
    const kept = this.#repairs.filter((repair) => this.#links.has(repair.link) && --repair.ticksLeft > 0);
    this.#repairs =
      overdue === undefined
        ? kept
        : [...kept, { link: overdue, ticksLeft: REPAIR_TICKS }].slice(-REPAIRS_MAX);
    // It moves to the end, so that a peer with false announcements does not keep the others from their turn.
    if (overdue !== undefined && this.#links.delete(overdue)) this.#links.add(overdue);
  }

  #findShape(): Shape {
    const self = this.#store.author;
    const links = [...this.#links];
    const keys = [self, ...links.map(({ peer }) => peer)].sort(compareBytes);
    const own = keys.indexOf(self);
    const isAdjacent = (other: number): boolean => parentOf(other) === own || parentOf(own) === other;
    const neighbours = links.filter(
      ({ peer }) => links.length <= FLOOD_SESSIONS_MAX || isAdjacent(keys.indexOf(peer)),
    );
    return { view: sha256(concatBytes(...keys)).subarray(0, VIEW_BYTES), neighbours: new Set(neighbours) };
  }
}

function parentOf(position: number): number {
  return Math.floor((position - 1) / TREE_FANOUT);
}

function latestIds(tips: readonly Tip[]): IntentionId[] {
  return tips
    .map(({ id }) => id)
    .sort(compareBytes)
    .slice(-HAVE_COUNT_MAX);
}
