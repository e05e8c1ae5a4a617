/** Reads any live value: a query, a map, the members or the status. */
import type { Live, Snapshot } from "@lattice/app";
import { useContext, useSyncExternalStore } from "react";
import { awaitReplacement, suspend } from "./suspend.ts";
import { isEnd, TeamContext } from "./team-context.ts";

/**
 * Reads a live value, and renders again when it changes. Suspends until the value is ready or has a preview, and throws
 * its error to an error boundary.
 *
 * @example
 * ```tsx
 * import { useLive, useTeam } from "@lattice/react";
 *
 * function Members() {
 *   const members = useLive(useTeam(app).members);
 *   return members.map(({ id, name }) => <p key={id}>{name}</p>);
 * }
 * ```
 */
export function useLive<Value>(live: Live<Value>): Value {
  return useValueOf(live, useSnapshot(live));
}

/**
 * Like {@link useLive}, but returns the value with `isReady` and `error`. Never suspends or throws.
 *
 * @example
 * ```tsx
 * import { useSnapshot, useTeam } from "@lattice/react";
 *
 * function Saved() {
 *   const { value, isReady } = useSnapshot(useTeam(app).status);
 *   return isReady && <p>{value.isSaved ? "Saved" : "Only on this device"}</p>;
 * }
 * ```
 */
export function useSnapshot<Shot extends Snapshot<unknown>>(live: Live<Shot["value"], Shot>): Shot {
  return useSyncExternalStore(live.subscribe, live.getSnapshot, live.getSnapshot);
}

export function useValueOf<Value>(
  live: Live<Value>,
  snapshot: Snapshot<Value> & { isPreview?: true },
): Value {
  const { value, isReady, isPreview, error } = snapshot;
  // A query can learn of a sign-out or a deletion before the provider does, which then replaces the view.
  const isLeaving = useContext(TeamContext)?.app !== undefined && error !== undefined && isEnd(error);
  if (error !== undefined && !isLeaving) throw error;
  if (error !== undefined && !isReady) awaitReplacement(error);
  return isReady || isPreview ? value : suspend(live);
}
