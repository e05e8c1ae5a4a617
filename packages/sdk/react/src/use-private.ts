/** Opens the private tables of an account once for all components, and again after a sign-in or a move. */
import {
  LatticeError,
  type Account,
  type AppSchema,
  type Live,
  type PrivateTables,
  type Snapshot,
} from "@lattice/app";
import { PRIVATE_LINGER_MS } from "./limits.ts";
import { useLive } from "./use-live.ts";

const shared = new WeakMap<object, unknown>();
const OPENING = { value: undefined, isReady: false, error: undefined };

/** Returns the person's private tables. Suspends until they are open. Undefined while the device has no account. */
export function usePrivate<Schema extends AppSchema>(
  account: Account<Schema>,
): PrivateTables<Schema> | undefined {
  if (!shared.has(account)) shared.set(account, livePrivate(account));
  return useLive(shared.get(account) as Live<PrivateTables<Schema> | undefined>);
}

function livePrivate<Schema extends AppSchema>(
  account: Account<Schema>,
): Live<PrivateTables<Schema> | undefined> {
  type Shot = Snapshot<PrivateTables<Schema> | undefined>;
  const listeners = new Set<(snapshot: Shot) => void>();
  let snapshot: Shot = OPENING;
  let stopWatching: (() => void) | undefined;
  let linger: ReturnType<typeof setTimeout> | undefined;
  let last = Promise.resolve();

  const set = (next: Shot): void => {
    snapshot = next;
    for (const listener of Array.from(listeners)) listener(next);
  };
  const adjust = async (): Promise<void> => {
    const before = snapshot.value;
    const isUsed = stopWatching !== undefined;
    const isWanted = isUsed && (await account.status.ready()).state === "active";
    if (isWanted && before !== undefined && before.history.getSnapshot().error === undefined) return;
    const value = isWanted ? await account.open() : undefined;
    value?.history.subscribe(({ error }) => error && queue());
    set({ value, isReady: isUsed, error: undefined });
    await before?.close();
  };
  const queue = (): void => {
    last = last.then(adjust).catch((error: unknown) => set({ ...snapshot, error: LatticeError.from(error) }));
  };
  const release = (): void => {
    stopWatching?.();
    stopWatching = undefined;
    queue();
  };
  return {
    getSnapshot: () => snapshot,
    ready: () => last.then(() => snapshot.value),
    subscribe(listener) {
      listeners.add(listener);
      clearTimeout(linger);
      if (stopWatching === undefined) queue();
      stopWatching ??= account.status.subscribe(queue);
      return () => {
        if (listeners.delete(listener) && listeners.size === 0)
          linger = setTimeout(release, PRIVATE_LINGER_MS);
      };
    },
  };
}
