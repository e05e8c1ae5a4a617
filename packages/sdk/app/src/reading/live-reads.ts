/**
 * The live values of a team that its node computes: totals, the trash, orphans and activity. Live queries are
 * not among them, because the app keeps their rows current by itself.
 *
 * A component asks for such a value in each render. So equal calls get the same object and share one stream,
 * while the value is in use and a little longer. A value is *streamed* if the node has a stream for it. It is
 * *refreshed* if the node has only a call, which is then repeated after each change of the value's tables.
 */
import type { RowsClient } from "@lattice/rows/client";
import type { Methods } from "@lattice/store";
import { liveOf, type Live } from "@lattice/store/live";
import { SharedRead, type StreamedRead } from "./shared-read.ts";
import { storeClosed } from "./store-closed.ts";

export interface RefreshedRead<Value> extends Omit<StreamedRead<Value>, "run"> {
  /** The stored names of all tables that the value depends on. */
  readonly tables: readonly string[];
  /** Fetches the value. It may return `last` if nothing has changed, and watchers are then not notified. */
  readonly load: (options: { readonly signal: AbortSignal; readonly last: Value }) => Promise<Value>;
}

interface Entry {
  readonly shared: SharedRead<unknown>;
  readonly live: Live<unknown>;
}

export class LiveReads {
  readonly #client: Pick<Methods<RowsClient>, "follow">;
  readonly #closed: AbortSignal;
  readonly #entryByKey = new Map<string, Entry>();

  constructor(client: Pick<Methods<RowsClient>, "follow">, closed: AbortSignal) {
    this.#client = client;
    this.#closed = closed;
    // After the team has closed, a restart ends each stream and gives its value the reason as an error.
    closed.addEventListener("abort", () => this.restart());
  }

  streamed<Value>(read: StreamedRead<Value>): Live<Value> {
    return this.#entryOf(read).live as Live<Value>;
  }

  refreshed<Value>({ key, empty, tables, load }: RefreshedRead<Value>): Live<Value> {
    let last = empty;
    return this.streamed({
      key,
      empty,
      run: (show, signal) =>
        this.#reloadAfterChanges(tables, signal, async () => {
          // This call may have waited for an earlier one, while the value was restarted or released.
          if (signal.aborted) return;
          last = await load({ signal, last });
          show(last);
        }),
    });
  }

  /** Has the node compute all values again. Each shows its last state meanwhile. */
  restart(): void {
    for (const { shared } of this.#entryByKey.values()) shared.restart();
  }

  /**
   * Resolves when each value includes the writes that the node has now, or has an error. A running stream does not say
   * when it has caught up, so this restarts all values.
   */
  async settled(): Promise<void> {
    // The waits begin before the restart, which answers synchronously if the team is closed.
    const answers = Array.from(this.#entryByKey.values(), ({ shared }) => shared.nextAnswer());
    this.restart();
    await Promise.all(answers);
  }

  /** Returns the entry for the key of `read`, and starts a new one if there is none. */
  #entryOf(read: StreamedRead<unknown>): Entry {
    const known = this.#entryByKey.get(read.key);
    if (known !== undefined) return known;

    const shared = new SharedRead(read, this.#closed, () => this.#entryByKey.delete(read.key));
    // An app may keep `live` beyond the release of `shared`. So each use looks the entry up again, which may
    // start a new one.
    const live = liveOf({
      read: () => this.#entryOf(read).shared.snapshot,
      watch: (onChange) => this.#entryOf(read).shared.watch(onChange),
    });
    const entry = { shared, live };
    this.#entryByKey.set(read.key, entry);
    shared.start();
    return entry;
  }

  /**
   * Calls `reload` at the start, and after each change of the tables. At most one call runs and one waits, which then
   * covers all changes until it begins. Rejects if the stream or a call fails.
   *
   * The node's `follow` stream serves only as a signal, and its rows are ignored. If too much has changed to report, it
   * ends with a *gap*. This then resolves after the last call, and `SharedRead` runs it again at once.
   */
  #reloadAfterChanges(
    tables: readonly string[],
    signal: AbortSignal,
    reload: () => Promise<void>,
  ): Promise<void> {
    return new Promise((resolve, reject) => {
      let lastReload = Promise.resolve();
      let isReloadWaiting = false;
      const beginReload = (): Promise<void> => {
        isReloadWaiting = false;
        return reload();
      };
      const follow = async (): Promise<void> => {
        for await (const event of this.#client.follow({ tables: [...tables] }, { signal })) {
          if (event.isGap) return await lastReload;
          // The events come in *steps* of whole writes, and only the last event of a step has a position. The first
          // step comes even if nothing has changed, and so causes the first call.
          if (event.position.length === 0 || isReloadWaiting) continue;
          lastReload = lastReload.then(beginReload).catch(reject);
          isReloadWaiting = true;
        }
        // Without a gap, the node ends the stream only if the store closes.
        throw storeClosed();
      };
      follow().then(resolve, reject);
    });
  }
}
