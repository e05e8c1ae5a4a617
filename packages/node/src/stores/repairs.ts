/**
 * Knows which stores are being rebuilt or reopened. A store has one repair at a time. During a repair, it is closed for a
 * moment while its files are switched, and calls wait for the end of that instead of failing.
 */
import { bytesKey, type Clock, type StoreId } from "@lattice/model";
import type { Store } from "@lattice/kernel";
import { SWITCH_WAIT_MS } from "../limits.ts";
import type { StoreRow } from "./inventory.ts";
import type { StoreCatalog } from "./store-catalog.ts";

interface RepairsOptions {
  readonly catalog: StoreCatalog;
  readonly clock: Clock;
}

export class Repairs {
  readonly #options: RepairsOptions;
  readonly #running = new Map<string, Promise<unknown>>();
  /** Each promise resolves when the switch is done, or after `SWITCH_WAIT_MS`. */
  readonly #switching = new Map<string, Promise<void>>();
  /** Unlike `#switching`, this keeps the switches that take too long. */
  readonly #unfinishedSwitches = new Map<string, Promise<void>>();

  constructor(options: RepairsOptions) {
    this.#options = options;
  }

  /** The running repair of a store. */
  of(id: StoreId): Promise<unknown> | undefined {
    return this.#running.get(bytesKey(id));
  }

  all(): Promise<unknown>[] {
    return [...this.#running.values()];
  }

  track<T>(id: StoreId, work: Promise<T>): Promise<T> {
    const repair = work.finally(() => {
      if (this.of(id) === repair) this.#running.delete(bytesKey(id));
    });
    this.#running.set(bytesKey(id), repair);
    return repair;
  }

  /** Makes calls wait. Returns the function that lets them continue. */
  beginSwitch(id: StoreId): () => void {
    const { promise, resolve } = Promise.withResolvers<void>();
    const end = (): void => {
      cancel();
      this.#switching.delete(bytesKey(id));
      resolve();
    };
    const cancel = this.#options.clock.after(SWITCH_WAIT_MS, end);
    const finished = Promise.withResolvers<void>();
    this.#switching.set(bytesKey(id), promise);
    this.#unfinishedSwitches.set(bytesKey(id), finished.promise);
    return () => {
      end();
      this.#unfinishedSwitches.delete(bytesKey(id));
      finished.resolve();
    };
  }

  /**
   * If a rebuild is switching the files of this store or of its root, resolves when that is done or has taken too
   * long. Otherwise returns undefined.
   */
  whenSwitched(text: string): Promise<void> | undefined {
    return this.#endOf(this.#switching, text);
  }

  /** Like `whenSwitched`, however long it takes. It is for callers that must not notice a switch, and can cancel. */
  whenReopened(text: string): Promise<void> | undefined {
    return this.#endOf(this.#unfinishedSwitches, text);
  }

  #endOf(switching: ReadonlyMap<string, Promise<void>>, text: string): Promise<void> | undefined {
    if (switching.size === 0) return undefined;
    const { catalog } = this.#options;
    let rows: StoreRow[];
    try {
      const { row } = catalog.resolve(text);
      rows = [row, catalog.rootAbove(row)?.row ?? row];
    } catch {
      // A closed store may have the name of its child.
      rows = catalog.entries().map(({ row }) => row);
    }
    const switches = rows.flatMap(({ id }) => switching.get(bytesKey(id)) ?? []);
    return switches.length === 0 ? undefined : Promise.all(switches).then(() => undefined);
  }

  /** Resolves at a moment when each switch is done or has taken too long. Returns undefined if that is now. */
  whenAllSwitched(): Promise<void> | undefined {
    if (this.#switching.size === 0) return undefined;
    return Promise.all(this.#switching.values()).then(() => this.whenAllSwitched());
  }

  /** Resolves at a moment when no store is closed for a switch, however long that takes. Returns undefined if that is now. */
  whenAllReopened(): Promise<void> | undefined {
    if (this.#unfinishedSwitches.size === 0) return undefined;
    return Promise.all(this.#unfinishedSwitches.values()).then(() => this.whenAllReopened());
  }

  /** Whether a switch of its files has closed this `Store`, or is closing it. */
  isReplaced(store: Store): boolean {
    const now = this.#options.catalog.get(store.id)?.store;
    return now === undefined ? this.of(store.id) !== undefined : now !== store;
  }

  /** Returns the store as it is open after a switch of its files; undefined if none has closed it, or if it stays closed. */
  async reopened(store: Store): Promise<Store | undefined> {
    if (!this.isReplaced(store)) return undefined;
    const open = (): Store | undefined => this.#options.catalog.get(store.id)?.store;
    // The caller of the repair gets its error.
    if (open() === undefined) await Promise.allSettled([this.of(store.id)]);
    await this.#switching.get(bytesKey(store.id));
    return open();
  }

  /** If the work fails because a switch has closed the store, repeats it with the store that is open afterwards. */
  async acrossSwitches<T>(store: Store, work: (store: Store) => Promise<T>): Promise<T> {
    try {
      return await work(store);
    } catch (error) {
      const next = await this.reopened(store);
      if (next === undefined) throw error;
      return await this.acrossSwitches(next, work);
    }
  }
}
