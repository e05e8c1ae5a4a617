/**
 * Suspends a component until a live value is ready.
 *
 * React keeps nothing of a component that suspends before it mounts, and a value without subscribers is unloaded after a while.
 * Two slow values could then unload each other in turn. So all stay subscribed until no component has waited for a moment.
 */
import type { Live } from "@lattice/app";
import { RENDER_AGAIN_MS } from "./limits.ts";

const held = new Map<Live<unknown>, () => void>();
let waitingCount = 0;
let timer: ReturnType<typeof setTimeout> | undefined;

export function suspend(live: Live<unknown>): never {
  if (!held.has(live))
    held.set(
      live,
      live.subscribe(() => undefined),
    );
  waitingCount += 1;
  clearTimeout(timer);
  // The next render finds an error in the snapshot. React 18 has no `use`, and both versions take a thrown promise.
  // oxlint-disable-next-line typescript/only-throw-error
  throw live.ready().then(endWait, endWait);
}

function endWait(): void {
  if (--waitingCount === 0) timer = setTimeout(release, RENDER_AGAIN_MS);
}

function release(): void {
  for (const stop of held.values()) stop();
  held.clear();
}
