/** Notes a store that would be much smaller with a window. It looks only at the sizes of two files. */
import type { Store } from "@lattice/kernel";
import { advice, reason } from "@lattice/model";
import type { Finding } from "@lattice/model/internal/finding";
import { LONG_HISTORY_BYTES_MIN, LONG_HISTORY_IDLE_MS, LONG_HISTORY_RATIO_MIN } from "../limits.ts";

/** `idleMs` is the age of the latest write. A history that has stopped growing needs nothing, as after such a copy. */
export function longHistory({ history, type, gate, place }: Store, idleMs: number): Finding[] {
  const canHaveWindow = type.tracksSeen !== true || (type.idsInState && type.recreate) !== undefined;
  if (history.windowMs !== undefined || !canHaveWindow || idleMs > LONG_HISTORY_IDLE_MS) return [];
  if (gate.check("read") !== undefined) return [];
  const { logBytes = 0, stateBytes = 0 } = place?.fileSizes?.() ?? {};
  if (logBytes < LONG_HISTORY_BYTES_MIN || logBytes < LONG_HISTORY_RATIO_MIN * stateBytes) return [];
  return [
    {
      check: "long-history",
      verdict: "note",
      text: `its history takes ${mebibytes(logBytes)} and keeps growing, but its data only about ${mebibytes(stateBytes)}`,
      remedy: reason`a store with a window keeps only recent history: ${advice("copy-with-window", "copy its data into one")}`,
    },
  ];
}

function mebibytes(bytes: number): string {
  return `${Math.max(1, Math.round(bytes / 2 ** 20))} MiB`;
}
