/**
 * Warns if a keeper may hold files despite an erasure (docs/use/history.md). Service.
 *
 * A keeper cannot see which writes name a file. So it may hold one until a snapshot lacks it a week after the upload, and
 * a quiet team never writes that snapshot unasked.
 */
import type { Store } from "@lattice/kernel";
import { hasFileWriteSince, listedFiles, timeText } from "@lattice/kernel/internal/pruning";
import { formatStoreId, hlcToMs, type Clock } from "@lattice/model";
import { ERASE_AGAIN_MS } from "../../../limits.ts";
import type { Inventory } from "../../../stores/inventory.ts";
import type { Membership } from "../../../stores/membership.ts";

interface ErasedFilesOptions {
  readonly clock: Clock;
  readonly inventory: Inventory;
  readonly membership: Pick<Membership, "keepersOf">;
}

/** There is one for each erasure. */
export class ErasedFiles {
  readonly #options: ErasedFilesOptions;
  #hasRecentWrite = false;
  /** The files of the old snapshot, if that covers recent writes. Any of them may be recent too. */
  #listed: ReadonlySet<string> = new Set();

  constructor(options: ErasedFilesOptions) {
    this.#options = options;
  }

  /** Must be called before the erasure replaces the log. */
  async read(store: Store, signal: AbortSignal | undefined): Promise<void> {
    const { clock, membership } = this.#options;
    if (membership.keepersOf(store).length === 0) return;
    const sinceMs = clock.now() - ERASE_AGAIN_MS;
    const { snapshot } = store.history;
    if (snapshot && hlcToMs(snapshot.coverage.latest) > sinceMs) this.#listed = listedFiles(store);
    this.#hasRecentWrite = await hasFileWriteSince(store, sinceMs, signal);
  }

  /** Takes the store as it is open after the erasure. The date is saved, so that an erasure before it repeats the warning. */
  async warnings(store: Store): Promise<string[]> {
    const { clock, inventory, membership } = this.#options;
    if (membership.keepersOf(store).length === 0) return [];
    const key = `erase-again/${formatStoreId(store.id)}`;
    const hasDroppedFiles = this.#listed.size > 0 && this.#listed.difference(listedFiles(store)).size > 0;
    if (this.#hasRecentWrite || hasDroppedFiles)
      await inventory.putSetting(key, `${clock.now() + ERASE_AGAIN_MS}`);
    const againMs = Number(inventory.setting(key) ?? 0);
    if (againMs <= clock.now()) return [];
    return [
      `a keeper may hold erased files, encrypted, until the next checkpoint: erase again after ${timeText(againMs)}`,
    ];
  }
}
