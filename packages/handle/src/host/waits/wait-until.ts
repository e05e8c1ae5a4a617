import { foregroundTimers, pause } from "@lattice/model/internal/waiting";
import { ARRIVAL_WAIT_MS, STATUS_BUSY_MS } from "../../limits.ts";

/** Waits a little for something that depends on other members. Refusals come without an event. */
export async function waitUntil(isDone: () => boolean, signal: AbortSignal): Promise<void> {
  for (let ms = 0; ms < ARRIVAL_WAIT_MS && !signal.aborted && !isDone(); ms += STATUS_BUSY_MS)
    await pause(foregroundTimers, STATUS_BUSY_MS);
}
