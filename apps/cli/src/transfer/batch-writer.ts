/** Writes the rows of a file in batches. One batch is in flight at a time, so the store sees them in order. */
import { LatticeError } from "@lattice/model";
import type { Entry } from "./key-value-store.ts";

/** Every member applies a batch in one step, which must not keep it from answering. */
const BATCH_COUNT_MAX = 400;
const BATCH_BYTES_MAX = 256 << 10;

interface ValidRow {
  readonly line: number;
  readonly entry: Entry;
}

interface Sink {
  /** Takes all entries or none. */
  write(entries: readonly Entry[]): Promise<void>;
}

interface Listener {
  /** Called when all rows up to this line are on disk. */
  readonly written: (line: number) => void;
  /** Called if the store refuses a row. The import continues unless this throws. */
  readonly refused: (line: number, error: LatticeError) => void;
}

export class BatchWriter {
  readonly #store: Sink;
  readonly #listener: Listener;
  readonly #rows: ValidRow[] = [];
  #bytes = 0;
  #inFlight: Promise<void> = Promise.resolve();
  writtenCount = 0;

  constructor(store: Sink, listener: Listener) {
    this.#store = store;
    this.#listener = listener;
  }

  async add(rows: readonly ValidRow[]): Promise<void> {
    for (const row of rows) {
      this.#rows.push(row);
      this.#bytes += row.entry.key.length + row.entry.value.length;
      if (this.#rows.length >= BATCH_COUNT_MAX || this.#bytes >= BATCH_BYTES_MAX) await this.#send();
    }
  }

  async finish(): Promise<void> {
    if (this.#rows.length > 0) await this.#send();
    await this.#inFlight;
  }

  async #send(): Promise<void> {
    await this.#inFlight;
    this.#bytes = 0;
    this.#inFlight = this.#write(this.#rows.splice(0));
    // The next call reports the error.
    this.#inFlight.catch(() => undefined);
  }

  /** Only the store knows its limits. If it refuses a batch, halving finds the row. */
  async #write(rows: readonly ValidRow[]): Promise<void> {
    const { line } = rows[0]!;
    try {
      await this.#store.write(rows.map(({ entry }) => entry));
      this.writtenCount += rows.length;
      this.#listener.written(rows.at(-1)!.line);
    } catch (cause) {
      const error = LatticeError.from(cause);
      if (error.details["unknown"] === "table") throw error;
      const isForbidden = error.code === "permission-denied" && error.details["row"] !== undefined;
      if (error.code !== "too-large" && error.code !== "invalid-argument" && !isForbidden)
        throw new LatticeError(
          error.code,
          `line ${line}: ${error.message}; the same command resumes the import`,
          { cause },
        );
      if (rows.length === 1) return this.#listener.refused(line, error);
      await this.#write(rows.slice(0, rows.length >>> 1));
      await this.#write(rows.slice(rows.length >>> 1));
    }
  }
}
