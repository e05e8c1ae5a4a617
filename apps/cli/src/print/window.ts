import { counted, durationText } from "@lattice/model";
import type { daemon } from "@lattice/proto";
import { plainPaint } from "./paint.ts";
import type { RenderOptions } from "./reply.ts";
import { formatTime, peerName } from "./value.ts";

/** The rows that say how a store with a window is pruned. */
export function windowRows(window: daemon.Window, { paint = plainPaint }: RenderOptions): string[][] {
  const { checkpointMs, checkpointer, keepMs, erasedUntilMs } = window;
  const by = checkpointer.length === 0 ? "" : peerName({ peer: checkpointer, name: window.checkpointerName });
  const kept = window.keepsForever ? "forever" : `for ${durationText(Number(keepMs ?? window.windowMs))}`;
  const checkpoint = `${window.checkpoint}, ${formatTime(checkpointMs, "ms")}, covers ${counted(window.coveredCount, "write")}`;
  const erasure = window.isErasureHeld
    ? 'this node keeps the erased writes; "node doctor" says why'
    : `this node deletes the erased writes at ${formatTime(erasedUntilMs, "ms")}`;
  // Erased archives have their own time, unless the owner has chosen one for all.
  const hasOneTime = erasedUntilMs === 0n || window.keepsForever || keepMs !== undefined;
  return [
    ["window", durationText(Number(window.windowMs))],
    ["checkpoint", checkpointMs === 0n ? "none yet" : checkpoint],
    ["checkpointer", by],
    ["archives", hasOneTime ? `${window.archiveCount}, each kept ${kept}` : String(window.archiveCount)],
    ["erasure", erasedUntilMs === 0n ? "" : erasure],
  ].flatMap(([label, text]) => (text === "" ? [] : [[paint("faint", label!), text!]]));
}
