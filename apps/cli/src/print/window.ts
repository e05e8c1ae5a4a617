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
  return [
    ["window", durationText(Number(window.windowMs))],
    ["checkpoint", checkpointMs === 0n ? "none yet" : checkpoint],
    ["checkpointer", by],
    ["archives", `${window.archiveCount}, each kept ${kept}`],
    ["erasure", erasedUntilMs === 0n ? "" : erasure],
  ].flatMap(([label, text]) => (text === "" ? [] : [[paint("faint", label!), text!]]));
}
