/**
 * Tries several routes, best first, like Happy Eyeballs (RFC 8305). The next attempt starts
 * when the previous one fails or its head start is over. The first success wins.
 */
import { setMaxListeners } from "main-event";
import { Cancellation } from "../cancellation.ts";
import { DIAL_STAGGER_MS } from "../limits.ts";

interface StaggeredRace<Route, T> {
  readonly routes: readonly Route[];
  /** `signal` aborts when another attempt has won. */
  readonly attempt: (route: Route, signal: AbortSignal) => Promise<T>;
  /** Receives results that came too late. */
  readonly discard: (late: T) => void;
  readonly signal: AbortSignal;
  readonly staggerMs?: number;
}

/** Rejects with an `AggregateError` if no attempt succeeds. */
export async function staggeredRace<Route, T>(race: StaggeredRace<Route, T>): Promise<T> {
  const { routes, attempt, discard, staggerMs = DIAL_STAGGER_MS } = race;
  using call = new Cancellation({ parents: [race.signal] });
  // Each attempt listens to it.
  setMaxListeners(0, call.signal);
  const outcome = Promise.withResolvers<T>();
  const failures: unknown[] = [];
  let started = 0;
  let won = false;
  let timer: NodeJS.Timeout | undefined;

  const startNext = (): void => {
    clearTimeout(timer);
    const route = routes[started];
    if (route === undefined || call.signal.aborted) return;
    started++;
    attempt(route, call.signal).then(succeed, fail);
    timer = setTimeout(startNext, staggerMs);
  };
  const succeed = (result: T): void => {
    if (won) return discard(result);
    won = true;
    clearTimeout(timer);
    outcome.resolve(result);
    return call.abort();
  };
  const fail = (error: unknown): void => {
    failures.push(error);
    if (won) return;
    startNext();
    if (failures.length < started) return;
    clearTimeout(timer);
    outcome.reject(new AggregateError(failures, "none of the addresses could be reached"));
  };

  startNext();
  if (started === 0) outcome.reject(new AggregateError([], "no address is known"));
  return await outcome.promise;
}
