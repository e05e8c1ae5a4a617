/** Waits until no tab uses the lock and the channel of a name. */
import { MISSED_PINGS_MAX, PING_MS } from "../limits.ts";
import type { Message } from "../tabs/message.ts";

interface WaitOptions {
  readonly signal: AbortSignal;
  /** Called whenever such a tab is found. */
  readonly onWait: () => void;
}

/** All waiting tabs ping under this name, so that they do not wait for each other. */
const WAITING_TAB = "waiting";

/** Runs `work` when those tabs are gone. If the origin has locks, it holds theirs meanwhile. */
export async function withoutTabs(
  name: string,
  options: WaitOptions,
  work: () => Promise<void>,
): Promise<void> {
  const { signal, onWait } = options;
  const locks = await usableLocks();
  if (locks === undefined) {
    await untilSilent(name, options);
    return await work();
  }

  // Each of those tabs holds the lock or waits for it, always exclusively. Waiting tabs differ by sharing it.
  const hasTabs = async (): Promise<boolean> => {
    const { held = [], pending = [] } = await locks.query();
    return [...held, ...pending].some((each) => each.name === name && each.mode === "exclusive");
  };
  const workIfAlone = async (): Promise<boolean> => {
    // A tab that has opened after this one is behind it in the queue, and has calls open too.
    if (await hasTabs()) return false;
    await work();
    return true;
  };
  for (let isDone = false; !isDone;) {
    if (await hasTabs()) onWait();
    isDone = await locks.request(name, { mode: "shared", signal }, workIfAlone).catch((error: Error) => {
      const isStolen = error.name === "AbortError" && !signal.aborted;
      if (!isStolen) throw error;
      return false;
    });
  }
}

/** Insecure origins have no locks, and a browser may refuse them. */
async function usableLocks(): Promise<LockManager | undefined> {
  const locks = navigator.locks as LockManager | undefined;
  return await locks?.query().then(
    () => locks,
    () => undefined,
  );
}

/** A leader answers pings, and the other tabs send their own. They count as gone by the same rule as in an election. */
function untilSilent(name: string, { signal, onWait }: WaitOptions): Promise<void> {
  signal.throwIfAborted();
  const channel = new BroadcastChannel(name);
  const silent = Promise.withResolvers<void>();
  let missedCount = 0;
  const ping = (): void => {
    if (missedCount++ >= MISSED_PINGS_MAX) silent.resolve();
    else channel.postMessage({ kind: "ping", tab: WAITING_TAB } satisfies Message);
  };
  channel.onmessage = ({ data }: MessageEvent<Message>) => {
    if (data.kind === "ping" && data.tab === WAITING_TAB) return;
    missedCount = 0;
    onWait();
  };
  signal.addEventListener("abort", () => silent.reject(signal.reason));
  const timer = setInterval(ping, PING_MS);
  ping();
  return silent.promise.finally(() => {
    clearInterval(timer);
    channel.close();
  });
}
