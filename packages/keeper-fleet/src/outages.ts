/**
 * Tracks which of the things that a process of a *fleet*, a keeper on several machines, depends on are failing: the
 * database, the bucket, the other processes, or its own files. Regular checks report each result here. The log gets one
 * line when an outage begins and one when it ends, and the health check shows the oldest outage that lasts.
 */
import { LatticeError, type Log } from "@lattice/model";

/** "primary" fails if the database's address leads to a standby, a former primary, or not to the keeper's data. */
type Part = "database" | "primary" | "bucket" | "processes" | "caches" | "keys";

interface Outage {
  /** The message of the latest failure. */
  readonly text: string;
  readonly failureCount: number;
}

export class Outages {
  readonly #log: Log | undefined;
  /** The oldest outage comes first, because a map keeps the position of a key that is set again. */
  readonly #outageByPart = new Map<Part, Outage>();

  constructor(log: Log | undefined) {
    this.#log = log;
  }

  /** Says what is wrong in the oldest outage, and what to do. Undefined if all works. */
  get oldestText(): string | undefined {
    return this.#outageByPart.values().next().value?.text;
  }

  /** How many checks of this part have failed in a row. */
  failureCountOf(part: Part): number {
    return this.#outageByPart.get(part)?.failureCount ?? 0;
  }

  noteSuccess(part: Part): void {
    const wasFailing = this.#outageByPart.delete(part);
    if (wasFailing) this.#log?.("info", "an outage has ended", { part });
  }

  /** `problem` is an error, or the text of one. */
  noteFailure(part: Part, problem: unknown): void {
    const text = LatticeError.from(problem).message;
    if (!this.#outageByPart.has(part)) this.#log?.("warn", "an outage has begun", { part, text });
    this.#outageByPart.set(part, { text, failureCount: this.failureCountOf(part) + 1 });
  }
}
