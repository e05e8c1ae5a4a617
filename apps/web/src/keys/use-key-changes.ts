/** Follows the changes of a key-value store from now on. */
import { useStream } from "../connection/use-stream.ts";
import type { StoreMethods } from "../data/store-methods.ts";

const READY = 3;
const GAP = 4;
/** A key that hardly anyone uses. Watching it gives the current position of the store and no events. */
const UNUSED_KEY = new TextEncoder().encode("\u0000lattice web: no key\u0000");

interface WatchEvent {
  readonly kind: number;
  readonly resume: Uint8Array;
}

/** Also calls `onChange` whenever the stream opens, because it may have missed changes. */
export function useKeyChanges(id: string, methods: StoreMethods, onChange: () => void): void {
  useStream({ key: id, open: (signal) => changesOf(methods, signal), onItem: onChange, isEndless: true });
}

/** A new watch and a gap both send all keys, which may be many. This resumes from the present instead. */
async function* changesOf(methods: StoreMethods, signal: AbortSignal): AsyncIterable<void> {
  for (let hasGap = true; hasGap;) {
    hasGap = false;
    const resume = await presentOf(methods, signal);
    if (resume === undefined) return;
    yield;
    for await (const { kind } of methods.subscribe<WatchEvent>(
      "Watch",
      { resume, batched: true },
      { signal },
    )) {
      hasGap = kind === GAP;
      if (hasGap) break;
      if (kind !== READY) yield;
    }
  }
}

async function presentOf(methods: StoreMethods, signal: AbortSignal): Promise<Uint8Array | undefined> {
  for await (const event of methods.subscribe<WatchEvent>("Watch", { key: UNUSED_KEY }, { signal })) {
    if (event.kind === READY) return event.resume;
  }
  return undefined;
}
