/**
 * The scans that read the history, ordered by position. A scan that reaches the next one merges with it.
 *
 * Three of them move in each turn. The last one is nearly current, so it does not wait for long scans. The first one
 * collects all others on its way, so the history is read about once. The oldest one moves too, so none starves.
 */
import { partitionPoint } from "@lattice/model/internal/partition-point";
import { isBefore, startOf } from "./key-event.ts";
import type { WatchHistory } from "./key-history.ts";
import { Scan } from "./scan.ts";
import type { Watcher } from "./watcher.ts";

export class LaggingScans {
  readonly #history: WatchHistory;
  readonly #scans: Scan[] = [];
  readonly #byAge = new Set<Scan>();

  constructor(history: WatchHistory) {
    this.#history = history;
  }

  get isEmpty(): boolean {
    return this.#scans.length === 0;
  }

  get last(): Scan | undefined {
    return this.#scans.at(-1);
  }

  get first(): Scan | undefined {
    return this.#scans[0];
  }

  get oldest(): Scan | undefined {
    return this.#byAge.values().next().value;
  }

  after(scan: Scan): Scan | undefined {
    return this.#scans[this.#indexOf(scan) + 1];
  }

  join(watcher: Watcher): void {
    const position = startOf(watcher.next);
    const at = this.#search({ position });
    const found = this.#scans[at];
    const isThere = found !== undefined && !isBefore(position, found.position);
    const scan = isThere ? found : new Scan(this.#history, position);
    if (!isThere) this.#scans.splice(at, 0, scan);
    this.#byAge.add(scan);
    scan.add(watcher);
  }

  /** The scan must not be before any other. */
  push(scan: Scan): void {
    this.#scans.push(scan);
    this.#byAge.add(scan);
  }

  delete(scan: Scan): void {
    if (this.#byAge.delete(scan)) this.#scans.splice(this.#indexOf(scan), 1);
  }

  /** Merges a scan with the one after it. The result is as old as the larger one. */
  merge(scan: Scan, next: Scan): void {
    this.delete(scan.merge(next) === scan ? next : scan);
  }

  #indexOf(scan: Scan): number {
    return this.#scans.indexOf(scan, this.#search(scan));
  }

  /** Returns the index of the first scan that is not before the position. */
  #search({ position }: Pick<Scan, "position">): number {
    return partitionPoint(0, this.#scans.length, (at) => isBefore(this.#scans[at]!.position, position));
  }
}
