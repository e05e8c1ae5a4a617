/** Logs when something that a process depends on fails, and when it works again. */
import { LatticeError, type Log } from "@lattice/model";

type Part = "database" | "bucket" | "processes";

export class Outages {
  readonly #log: Log | undefined;
  readonly #outages = new Map<Part, { text: string; count: number }>();

  constructor(log: Log | undefined) {
    this.#log = log;
  }

  /** What is wrong, and what to do. */
  get first(): string | undefined {
    return this.#outages.values().next().value?.text;
  }

  /** How many attempts in a row have failed. */
  countOf(part: Part): number {
    return this.#outages.get(part)?.count ?? 0;
  }

  /** Without `error`, the part works. */
  note(part: Part, error?: unknown): void {
    if (error === undefined)
      return void (this.#outages.delete(part) && this.#log?.("info", "an outage has ended", { part }));
    const text = LatticeError.from(error).message;
    if (!this.#outages.has(part)) this.#log?.("warn", "an outage has begun", { part, text });
    this.#outages.set(part, { text, count: this.countOf(part) + 1 });
  }
}
