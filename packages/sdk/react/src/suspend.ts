/**
 * Suspends a component until a live value is ready.
 *
 * React keeps nothing of a component that suspends before it mounts, and a value without subscribers is unloaded after a while.
 * Two slow values could then unload each other in turn. So all stay subscribed until no component has waited for a moment.
 */
import type { Live } from "@lattice/app";
import { foregroundTimers, pause } from "@lattice/model/internal/waiting";
import { RENDER_AGAIN_MS, REPLACEMENT_MS_MAX } from "./limits.ts";

const held = new Map<Live<unknown>, () => void>();
/** Holds the error itself once the wait is over. */
const replacements = new WeakMap<Error, Promise<unknown> | Error>();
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

/** Suspends a view whose team has closed before it had anything to show. Throws the error if the provider keeps the view. */
export function awaitReplacement(error: Error): never {
  if (!replacements.has(error)) {
    const waited = pause(foregroundTimers, REPLACEMENT_MS_MAX);
    replacements.set(
      error,
      waited.then(() => replacements.set(error, error)),
    );
  }
  // oxlint-disable-next-line typescript/only-throw-error
  throw replacements.get(error);
}

function endWait(): void {
  if (--waitingCount === 0) timer = setTimeout(release, RENDER_AGAIN_MS);
}

function release(): void {
  for (const stop of held.values()) stop();
  held.clear();
}
