/**
 * Tracks the verifications and rebuilds that run on a node. They can take long, so the node lists their progress,
 * and cancels them when it closes. The kernel does the work itself.
 */
import { advice, LatticeError, reason, type StoreId } from "@lattice/model";
import type { UpkeepOptions, UpkeepProgress } from "@lattice/kernel";

/** A running verification or rebuild. */
export interface UpkeepTask extends UpkeepProgress {
  readonly kind: "verify" | "rebuild";
  readonly storeId: StoreId;
}

export class MaintenanceTasks {
  /** The latest progress of each task. A task appears with its first report. */
  readonly #tasks = new Map<symbol, UpkeepTask>();
  readonly #running = new Set<Promise<unknown>>();
  readonly #closing = new AbortController();

  tasks(): UpkeepTask[] {
    return [...this.#tasks.values()];
  }

  async run<T>(
    { kind, storeId, signal, onProgress }: Pick<UpkeepTask, "kind" | "storeId"> & UpkeepOptions,
    work: (options: UpkeepOptions) => Promise<T>,
  ): Promise<T> {
    const key = Symbol(kind);
    const running = work({
      signal: AbortSignal.any([this.#closing.signal, ...(signal === undefined ? [] : [signal])]),
      onProgress: (progress) => {
        this.#tasks.set(key, { kind, storeId, ...progress });
        onProgress?.(progress);
      },
    });
    this.#running.add(running);
    try {
      return await running;
    } catch (error) {
      throw explained(error, kind);
    } finally {
      this.#running.delete(running);
      this.#tasks.delete(key);
    }
  }

  /** Cancels all tasks. Resolves when they have removed their files. */
  async close(): Promise<void> {
    this.#closing.abort(new LatticeError("closed", "the node is closed"));
    // Those who started the tasks get their errors.
    await Promise.allSettled(this.#running);
  }
}

/** Says why the task needs space if the disk is full. The error of the storage names a temporary file, which is gone by now. */
function explained(cause: unknown, kind: UpkeepTask["kind"]): unknown {
  const { code, details } = LatticeError.from(cause);
  if (code !== "disk-full" || details["system"] !== undefined) return cause;
  const part = kind === "verify" ? "store's state" : "store";
  return new LatticeError(
    "disk-full",
    reason`the disk is full, and ${advice("upkeep", `the task to ${kind} it`, kind)} needs space for a copy of the ${part}: free some space and try again`,
    { cause },
  );
}
