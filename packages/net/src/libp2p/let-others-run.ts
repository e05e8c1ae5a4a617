/** How long the frames of this process may keep its thread busy without a pause. */
const BUSY_MS = 10;
let busySince = performance.now();

/**
 * Lets timers, requests and other connections run if they have not for a while. Frames that are already there are read and
 * sent through promises alone, which would keep everything else waiting.
 */
export async function letOthersRun(): Promise<void> {
  if (performance.now() - busySince < BUSY_MS) return;
  await nextTurn();
  busySince = performance.now();
}

/** Browsers slow down the timers of a hidden page, but not its messages. */
function nextTurn(): Promise<unknown> {
  if ("setImmediate" in globalThis) return new Promise((resolve) => globalThis.setImmediate(resolve));
  const { port1, port2 } = new MessageChannel();
  return new Promise((resolve) => {
    port1.addEventListener("message", resolve);
    port1.start();
    port2.postMessage(0);
  }).finally(() => port1.close());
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
