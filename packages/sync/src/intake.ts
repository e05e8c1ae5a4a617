/** Takes in the intentions that a peer sends, fetches their missing parents, and counts the invalid ones. */
import { LatticeError } from "@lattice/model";
import type { IngestReport, Offered } from "@lattice/kernel";
import type { Frame } from "./frames.ts";
import { FETCH_COUNT_MAX, REJECTS_MAX, UNSAVED_BATCHES_MAX, UNSAVED_BYTES_MAX } from "./limits.ts";
import type { Outbox } from "./outbox.ts";

export interface IntakeOptions {
  readonly outbox: Outbox;
  readonly send: (frame: Frame) => void;
  /** Called if received intentions cannot be stored. */
  readonly onError: (error: unknown) => void;
  readonly onTaken?: (witnessed: IngestReport["witnessed"]) => void;
}

export class Intake {
  readonly #options: IntakeOptions;
  #newCount = 0;
  #rejectedCount = 0;
  /** Batches that are not on disk yet, oldest first. Their promises never reject. */
  readonly #unsaved = new Set<Promise<void>>();
  #unsavedBytes = 0;

  constructor(options: IntakeOptions) {
    this.#options = options;
  }

  /** Intentions that were new to this node. */
  get newCount(): number {
    return this.#newCount;
  }

  /** Resolves when all batches so far are on disk or have failed. Undefined if they are already. */
  get saved(): Promise<unknown> | undefined {
    return this.#unsaved.size === 0 ? undefined : Promise.all(this.#unsaved);
  }

  /**
   * Resolves when the next batch may follow, which need not wait for the disk. Throws `invalid-argument` if the peer has sent too
   * many invalid intentions.
   */
  receive(offered: readonly Offered[]): Promise<void> {
    const { report, durable } = this.#options.outbox.feed.ingest(offered);
    this.#track(durable, { newCount: report.witnessed.length, bytes: bytesOf(offered) });
    this.#options.onTaken?.(report.witnessed);
    this.#fetchMissing(report);
    this.#countRejected(report);
    return this.#room();
  }

  #track(durable: Promise<void>, { newCount, bytes }: { newCount: number; bytes: number }): void {
    const saving = durable
      .then(() => void (this.#newCount += newCount), this.#options.onError)
      .then(() => {
        this.#unsaved.delete(saving);
        this.#unsavedBytes -= bytes;
      });
    this.#unsaved.add(saving);
    this.#unsavedBytes += bytes;
  }

  async #room(): Promise<void> {
    for (const oldest of this.#unsaved) {
      if (this.#unsavedBytes < UNSAVED_BYTES_MAX && this.#unsaved.size < UNSAVED_BATCHES_MAX) return;
      await oldest;
    }
  }

  #fetchMissing({ missing }: IngestReport): void {
    for (let at = 0; at < missing.length; at += FETCH_COUNT_MAX) {
      this.#options.send({ oneofKind: "fetch", fetch: { ids: missing.slice(at, at + FETCH_COUNT_MAX) } });
    }
  }

  #countRejected({ rejectedByReason }: IngestReport): void {
    for (const count of rejectedByReason.values()) this.#rejectedCount += count;
    if (this.#rejectedCount <= REJECTS_MAX) return;
    throw new LatticeError("invalid-argument", `the peer sent ${this.#rejectedCount} invalid writes`);
  }
}

function bytesOf(offered: readonly Offered[]): number {
  return offered.reduce((sum, { body }) => sum + body.length, 0);
}
