/** Turns something that can be read from a node into a stream of its changes. */
import type { Store, StoreListener } from "@lattice/kernel";
import type { Node } from "@lattice/node";
import { STATUS_IDLE_MS } from "../limits.ts";

type Cause = "writes" | "disk" | "holders";

export interface WatchOptions<T> {
  readonly signal: AbortSignal;
  readonly read: () => T | Promise<T>;
  /** The stores that the value depends on. Default: the watched one. */
  readonly stores?: () => readonly Store[];
  /** What changes the value, beside the members and the events of the node. */
  readonly causes: readonly Cause[];
  /** Whether a new holder of a file yields the value again, although it is the same. */
  readonly tellsFiles?: boolean;
  /** How soon to read again without a cause. Default: `STATUS_IDLE_MS`. */
  readonly againMs?: (value: T) => number | undefined;
}

/** Yields the value now, and whenever it has changed. Ends when the signal aborts or the store closes. */
export async function* watch<T>(node: Node, store: Store, options: WatchOptions<T>): AsyncIterable<T> {
  const { signal, read, stores = () => [store], causes, tellsFiles = false, againMs } = options;
  const ended = new AbortController();
  let change = Promise.withResolvers<void>();
  let last = "";
  const wake = (): void => change.resolve();
  const onHolders = (what: string): void => {
    if (tellsFiles && what === "files") last = "";
    if (causes.includes("holders")) wake();
  };
  const listener: StoreListener = {
    systemChanged: wake,
    takenBack: wake,
    failed: wake,
    ...(causes.includes("writes") && { witnessed: wake }),
    ...(causes.includes("disk") && { diskFull: wake, diskRecovered: wake }),
  };
  const listening = new Map<Store, (() => void)[]>();
  void onEach(node.events.subscribe(ended.signal), wake);
  signal.addEventListener("abort", wake);
  try {
    for (; !signal.aborted && store.isOpen; change = Promise.withResolvers()) {
      for (const each of [...stores(), node.rootOf(store)])
        if (!listening.has(each))
          listening.set(each, [each.listen(listener), node.custody.listen(each, onHolders)]);
      const value = await read();
      const text = JSON.stringify(value);
      if (text !== last) {
        last = text;
        yield value;
      }
      const timer = setTimeout(wake, againMs?.(value) ?? STATUS_IDLE_MS);
      await change.promise;
      clearTimeout(timer);
    }
  } finally {
    for (const stop of [...listening.values()].flat()) stop();
    signal.removeEventListener("abort", wake);
    ended.abort();
  }
}

async function onEach(events: AsyncIterable<unknown>, callback: () => void): Promise<void> {
  for await (const _event of events) callback();
}
