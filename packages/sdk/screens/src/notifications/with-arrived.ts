import type { AppNotice } from "@lattice/app";

/** It has a `team` only if that is not the open one. */
export type Arrived = Omit<AppNotice, "team"> & Partial<Pick<AppNotice, "team">>;

/** Toasts show one after another. Without a limit, a busy day would take minutes to pass. */
const WAITING_MAX = 5;

/** Returns the notices that wait for their toast, newest first. A notice replaces one of its team with the same tag. */
export function withArrived<Each extends Pick<Arrived, "tag" | "team">>(
  waiting: readonly Each[],
  arrived: Each,
): Each[] {
  const others = waiting.filter(
    ({ tag, team }) => !tag || tag !== arrived.tag || team?.id !== arrived.team?.id,
  );
  return [arrived, ...others].slice(0, WAITING_MAX);
}
