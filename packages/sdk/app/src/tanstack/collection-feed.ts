/** Keeps the rows of some live queries in a collection of TanStack DB. A row stays while any of them has it. */
import type { SyncConfig } from "@tanstack/db";
import type { Row } from "../schema/row-types.ts";
import type { LiveRows } from "../tables/live-rows.ts";

export type Sync = SyncConfig<{ id: string }, string>;
type Target = Parameters<Sync["sync"]>[0];
type Rows = LiveRows<readonly Row[]>;

export class CollectionFeed {
  readonly #target: Target;
  readonly #sources = new Set<{ readonly key: object; readonly live: Rows; readonly stop: () => void }>();
  #known = new Map<string, Row>();
  /** Waits for the transactions that are being written. */
  #receipt: true | Promise<void> = true;

  constructor(target: Target) {
    this.#target = target;
  }

  /** Resolves when the collection shows the rows. */
  async add(key: object, live: Rows): Promise<void> {
    this.#sources.add({ key, live, stop: live.subscribe(() => this.#update()) });
    await live.ready();
    this.#update();
    await this.#receipt;
  }

  remove(key: object): void {
    const source = [...this.#sources].find((each) => each.key === key);
    if (source === undefined) return;
    source.stop();
    this.#sources.delete(source);
    // The caller may be in the middle of a commit.
    queueMicrotask(() => this.#update());
  }

  close(): void {
    for (const { stop } of this.#sources) stop();
    this.#sources.clear();
  }

  #update(): void {
    const snapshots = Array.from(this.#sources, ({ live }) => live.getSnapshot());
    this.show(snapshots.flatMap(({ value, isReady }) => (isReady ? value : [])));
  }

  show(rows: readonly Row[]): void {
    const { begin, write, commit } = this.#target;
    const before = this.#known;
    const now = new Map(rows.map((row) => [row.id, row]));
    this.#known = now;
    begin();
    for (const [id, row] of now)
      if (before.get(id) !== row) write({ type: before.has(id) ? "update" : "insert", value: itemOf(row) });
    for (const id of before.keys()) if (!now.has(id)) write({ type: "delete", key: id });
    this.#receipt = commit();
  }
}

function itemOf(row: Row): { id: string; $created: number; $updated: number } {
  return { ...row, $created: row.$created, $updated: row.$updated };
}
