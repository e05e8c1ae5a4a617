/** Gives a bare engine the timers, the console and the WebSocket that React Native has. */
import { host, log, onMessages } from "./host.ts";

const timers = new Map<number, { readonly atMs: number; readonly run: () => void }>();
const sockets = new Map<number, HostSocket>();
let lastId = 0;
let wakeMs = Infinity;

const now = (): number => host("now");

function after(run: () => void, ms = 0, id = ++lastId): number {
  const atMs = now() + ms;
  timers.set(id, { atMs, run });
  if (atMs < wakeMs) wakeAt(atMs);
  return id;
}

function every(run: () => void, ms: number, id = ++lastId): number {
  const again = (): void => {
    every(run, ms, id);
    run();
  };
  return after(again, ms, id);
}

function wakeAt(atMs: number): void {
  wakeMs = atMs;
  if (atMs < Infinity) host("wake", Math.max(0, atMs - now()));
}

/** Runs one timer, so that its promises settle before the next. */
function wake(): void {
  let first = 0;
  let firstMs = Infinity;
  let nextMs = Infinity;
  for (const [id, { atMs }] of timers) {
    if (atMs < firstMs) {
      nextMs = firstMs;
      first = id;
      firstMs = atMs;
    } else if (atMs < nextMs) nextMs = atMs;
  }
  if (firstMs > now()) return wakeAt(firstMs);
  const { run } = timers.get(first)!;
  timers.delete(first);
  wakeAt(nextMs);
  run();
}

class HostSocket {
  readonly #id = ++lastId;
  onopen?: () => void;
  onmessage?: (event: { data: ArrayBufferLike }) => void;
  onclose?: () => void;

  constructor(url: string) {
    host("connect", this.#id, url);
    sockets.set(this.#id, this);
  }

  send(bytes: Uint8Array): void {
    host("send", this.#id, bytes);
  }

  close(): void {
    if (sockets.delete(this.#id)) host("close", this.#id);
  }
}

onMessages({
  wake,
  opened: (id: number) => sockets.get(id)?.onopen?.(),
  data: (id: number, { buffer }: Uint8Array) => sockets.get(id)?.onmessage?.({ data: buffer }),
  closed: (id: number) => sockets.get(id)?.onclose?.(),
});

const cancel = (id: number): void => void timers.delete(id);

Object.assign(globalThis, {
  setTimeout: (run: (...given: unknown[]) => void, ms?: number, ...given: unknown[]) =>
    after(() => run(...given), ms),
  setInterval: (run: () => void, ms: number) => every(run, ms),
  clearTimeout: cancel,
  clearInterval: cancel,
  queueMicrotask: (run: () => void) => void Promise.resolve().then(run).catch(log),
  performance: { now },
  console: { log, warn: log, error: log },
  WebSocket: HostSocket,
});
