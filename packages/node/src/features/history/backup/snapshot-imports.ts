/**
 * Moves a store to the checkpoint of an export file, as if a peer had it (docs/internals/formats.md). Service.
 *
 * The root comes first in a file, so it has judged the checkpoint by then. Each part arrives in its own call, and goes straight
 * into the new log.
 */
import { advice, bytesKey, equalBytes, LatticeError, reason, type Clock, type Reason } from "@lattice/model";
import type { Store } from "@lattice/kernel";
import { cipherOf } from "@lattice/kernel/internal";
import type { Checkpoint } from "@lattice/kernel/internal/pruning";
import type { daemon } from "@lattice/proto";
import type { Pruning } from "../pruning/pruning.ts";
import type { Restores } from "../recovery/restores.ts";
import type { StoreCatalog } from "../../../stores/store-catalog.ts";
import { holdsAll } from "./exported-tips.ts";
import { interrupted, PartQueue } from "./part-queue.ts";

export interface SnapshotImportsOptions {
  readonly clock: Clock;
  readonly catalog: StoreCatalog;
  readonly pruning: Pruning;
  readonly restores: Restores;
}

interface Running {
  readonly checkpoint: Uint8Array;
  readonly queue: PartQueue;
  readonly hadNoKeys: boolean;
  /** Resolves when the switch has ended, with its error if the import must stop. */
  readonly ended: Promise<LatticeError | undefined>;
}

export class SnapshotImports {
  readonly #options: SnapshotImportsOptions;
  /** The latest import of each store, by its id. */
  readonly #running = new Map<string, Running>();

  constructor(options: SnapshotImportsOptions) {
    this.#options = options;
  }

  /** Ignores the part if the store stays on its checkpoint. With the last part, it resolves when the store has switched. */
  async add(
    store: Store,
    window: daemon.ExportedWindow,
    { index, data }: daemon.ExportedSnapshotPart,
  ): Promise<void> {
    if (index === 0) await this.#begin(store, window);
    const running = this.#running.get(bytesKey(store.id));
    if (running === undefined || !equalBytes(running.checkpoint, window.checkpoint)) throw interrupted();
    await running.queue.put(index, data);
    if (index + 1 >= window.partCount) running.queue.close();
    const error = running.queue.isClosed ? await running.ended : undefined;
    if (error !== undefined) throw error;
  }

  /** Says why the store lacks what the file's snapshot covers; undefined if it has all of that. */
  refusal(store: Store, window: daemon.ExportedWindow | undefined): Reason | undefined {
    if (window === undefined || holdsAll(store, window.covered)) return undefined;
    if (hasNoKeys(store))
      return reason`its snapshot is encrypted, and this node is not a member: ${advice("import-with-phrase", "recover with a member's phrase, and import the file again")}`;
    if (this.#running.get(bytesKey(store.id))?.hadNoKeys === true)
      return reason`its snapshot is encrypted, and this node became a member during the import: ${advice("import-again", "import the file again")}`;
    const checkpoint = this.#options.pruning.checkpoint(store, window.checkpoint);
    if (checkpoint === undefined)
      return "the root store does not know its checkpoint: sync the root store, or import a later export of it";
    const why = checkpoint.counts
      ? "its snapshot and this node's each have writes that the other lacks"
      : "a revocation has cut its checkpoint";
    return `${why}: to read the file, import it into an empty data directory`;
  }

  async #begin(store: Store, window: daemon.ExportedWindow): Promise<void> {
    const { catalog, clock, pruning } = this.#options;
    await catalog.openRootOf(store).state?.rebuilt();
    // An earlier import may have died, and its switch would keep this one waiting.
    this.#running.get(bytesKey(store.id))?.queue.close();
    const queue = new PartQueue(clock);
    const hadNoKeys = hasNoKeys(store);
    const ended = pruning
      .switchTo(store.id, {
        choose: (now) => (hadNoKeys ? undefined : this.#choose(now, window)),
        get: (index, signal) => queue.get(index, signal),
      })
      .then(() => undefined, stoppingError)
      .finally(() => queue.close());
    this.#running.set(bytesKey(store.id), { checkpoint: window.checkpoint, queue, hadNoKeys, ended });
  }

  #choose(store: Store, window: daemon.ExportedWindow): Checkpoint | undefined {
    const { pruning, restores } = this.#options;
    const checkpoint = pruning.checkpoint(store, window.checkpoint);
    if (checkpoint === undefined) return undefined;
    // The file may be all that is left. The store then warns of the cut, as it did on the exporting node.
    const isOnlySource = restores.isUnconfirmedRestore(store) && !holdsAll(store, window.covered);
    const judged = { ...checkpoint, counts: checkpoint.counts || isOnlySource };
    return pruning.isWanted(store, judged) ? checkpoint : undefined;
  }
}

function hasNoKeys(store: Store): boolean {
  return cipherOf(store) !== undefined && !store.roster.wasAdmitted(store.author);
}

/** A rival stops only the import of its own store, and only if this node lacks what it covers. */
function stoppingError(cause: unknown): LatticeError | undefined {
  const error = LatticeError.from(cause);
  if ("rival" in error.details) return undefined;
  return error.code === "invalid-argument"
    ? new LatticeError(error.code, `${error.message}: export the store again`, { cause })
    : error;
}
