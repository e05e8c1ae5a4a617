import { setImmediate } from "node:timers/promises";

/** How long the frames of this process may keep its thread busy without a pause. */
const BUSY_MS = 10;
let busySince = performance.now();

/**
 * Lets timers, requests and other connections run if they have not for a while. Frames that are already there are read and
 * sent through promises alone, which would keep everything else waiting.
 */
export async function letOthersRun(): Promise<void> {
  if (performance.now() - busySince < BUSY_MS) return;
  await setImmediate();
  busySince = performance.now();
}

/** Lets others run before each item. */
export function withPauses<T>(items: AsyncIterable<T>): AsyncIterable<T> {
  return {
    [Symbol.asyncIterator]() {
      const iterator = items[Symbol.asyncIterator]();
      return {
        next: async () => {
          const next = await iterator.next();
          await letOthersRun();
          return next;
        },
        return: () => iterator.return!(),
      };
    },
  };
}
