/**
 * Feeds rows into a collection of TanStack DB. A live query gives whole lists, while a collection takes
 * inserts, updates and deletes. So `show` compares each list with the last one, and writes the difference as
 * one transaction.
 *
 * A collection that loads on demand has one live query for each *subset* of rows that it has asked for.
 * Subsets may overlap, so the feed shows their union: a row stays while any of them has it.
 */
import type { SyncConfig } from "@tanstack/db";
import type { Row } from "../schema/row-types.ts";
import type { LiveRows } from "../tables/live-rows.ts";

export type Sync = SyncConfig<{ id: string }, string>;
/** The functions with which a `sync` writes to its collection. */
type Target = Parameters<Sync["sync"]>[0];
type Rows = LiveRows<readonly Row[]>;

interface Subset {
  /** The object with which TanStack DB has asked for the subset. It passes the same one to unload it. */
  readonly key: object;
  readonly live: Rows;
  readonly stop: () => void;
}

export class CollectionFeed {
  readonly #target: Target;
  /** Unlike a map by key, this also works if a key is added twice: each `remove` then ends one subset. */
  readonly #subsets = new Set<Subset>();
  #shownById = new Map<string, Row>();
  /**
   * The result of the last commit: `true` if the collection shows it, or a promise if it waits for the app's
   * pending mutations.
   */
  #lastCommit: true | Promise<void> = true;

  constructor(target: Target) {
    this.#target = target;
  }

  /** Adds a subset. Resolves when the collection shows its rows. */
  async add(key: object, live: Rows): Promise<void> {
    const stop = live.subscribe(() => this.#update());
    this.#subsets.add({ key, live, stop });
    // The listener hears only of changes, and the query may be ready already. So this updates once by itself.
    await live.ready();
    this.#update();
    await this.#lastCommit;
  }

  remove(key: object): void {
    const subset = [...this.#subsets].find((each) => each.key === key);
    if (subset === undefined) return;
    subset.stop();
    this.#subsets.delete(subset);
    // The update waits, because TanStack DB may unload a subset in the middle of a commit. If the collection is cleaned
    // up meanwhile, it ignores the update.
    queueMicrotask(() => this.#update());
  }

  close(): void {
    for (const { stop } of this.#subsets) stop();
    this.#subsets.clear();
  }

  #update(): void {
    const snapshots = Array.from(this.#subsets, ({ live }) => live.getSnapshot());
    // A query that is not ready may have a page's saved rows as a preview, which the collection must not take for
    // current.
    this.show(snapshots.flatMap(({ value, isReady }) => (isReady ? value : [])));
  }

  /**
   * Makes the collection have exactly these rows. An unchanged row is the same object as before, and is not
   * written.
   */
  show(rows: readonly Row[]): void {
    const { begin, write, commit } = this.#target;
    const before = this.#shownById;
    const now = new Map(rows.map((row) => [row.id, row]));
    this.#shownById = now;
    begin();
    for (const [id, row] of now)
      if (before.get(id) !== row) write({ type: before.has(id) ? "update" : "insert", value: itemOf(row) });
    for (const id of before.keys()) if (!now.has(id)) write({ type: "delete", key: id });
    this.#lastCommit = commit();
  }
}

/** The two times are getters of a row's prototype, which a spread does not copy. */
function itemOf(row: Row): { id: string; $created: number; $updated: number } {
  return { ...row, $created: row.$created, $updated: row.$updated };
}
