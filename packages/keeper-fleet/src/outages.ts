/** Logs when something that a process depends on fails, and when it works again. */
import { LatticeError, type Log } from "@lattice/model";

type Part = "database" | "bucket" | "processes";

export class Outages {
  readonly #log: Log | undefined;
  readonly #texts = new Map<Part, string>();

  constructor(log: Log | undefined) {
    this.#log = log;
  }

  /** What is wrong, and what to do. */
  get first(): string | undefined {
    return this.#texts.values().next().value;
  }

  /** Without `error`, the part works. */
  note(part: Part, error?: unknown): void {
    if (error === undefined)
      return void (this.#texts.delete(part) && this.#log?.("info", "an outage has ended", { part }));
    const text = LatticeError.from(error).message;
    if (!this.#texts.has(part)) this.#log?.("warn", "an outage has begun", { part, text });
    this.#texts.set(part, text);
  }
}
