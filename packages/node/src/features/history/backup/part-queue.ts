/**
 * Hands the parts of a snapshot from an import to the switch that moves the store to that snapshot.
 *
 * An import gets each part in a call of its own (`put`), while the switch is one long task that asks for them
 * (`get`). The queue holds one part at a time, so a large snapshot is never in memory as a whole.
 */
import { LatticeError, type Clock } from "@lattice/model";
import { IMPORT_PART_WAIT_MS } from "../../../limits.ts";

export class PartQueue {
  readonly #clock: Clock;
  /** The parts that the switch has asked for, and not got yet. */
  readonly #asked = new Map<number, PromiseWithResolvers<Uint8Array>>();
  #changed = Promise.withResolvers<void>();
  #cancelTimer: (() => void) | undefined;
  #nextIndex = 0;
  #end: LatticeError | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Rejects if the import falls silent, because the switch keeps the store from following its members. */
  get(index: number, signal: AbortSignal): Promise<Uint8Array> {
    if (this.#end !== undefined) return Promise.reject(this.#end);
    if (signal.aborted) return Promise.reject(LatticeError.from(signal.reason));
    if (index === 0) signal.addEventListener("abort", () => this.close(LatticeError.from(signal.reason)));
    const request = Promise.withResolvers<Uint8Array>();
    this.#asked.set(index, request);
    this.#noteChange();
    return request.promise;
  }

  /** Resolves when the switch has taken the part, or has ended. Ignores a part that it has had. */
  async put(index: number, part: Uint8Array): Promise<void> {
    if (index > this.#nextIndex) this.close(interrupted());
    while (this.#end === undefined && index === this.#nextIndex && !this.#asked.has(index))
      await this.#changed.promise;
    if (this.#end !== undefined || index < this.#nextIndex) return;
    this.#asked.get(index)!.resolve(part);
    this.#asked.delete(index);
    this.#nextIndex += 1;
    this.#noteChange();
  }

  get isClosed(): boolean {
    return this.#end !== undefined;
  }

  /** The switch fails with this error if it needs another part. */
  close(error: LatticeError = interrupted()): void {
    this.#end ??= error;
    for (const { reject } of this.#asked.values()) reject(this.#end);
    this.#asked.clear();
    this.#noteChange();
  }

  #noteChange(): void {
    this.#cancelTimer?.();
    if (this.#asked.size > 0) this.#cancelTimer = this.#clock.after(IMPORT_PART_WAIT_MS, () => this.close());
    this.#changed.resolve();
    this.#changed = Promise.withResolvers();
  }
}

export function interrupted(): LatticeError {
  return new LatticeError("unavailable", "the import of a snapshot was interrupted: import the file again");
}
