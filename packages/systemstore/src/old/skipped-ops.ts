/**
 * For release 0.1, which does not know revocations and archives. It keeps such an op, but marks it as unknown and
 * skips it. A state that it has written must therefore be folded again.
 */
import { equalBytes, utf8 } from "@lattice/model";
import type { StateReader } from "@lattice/store";
import { isLevelOp, toOp } from "../fold.ts";
import { VoidReason } from "../void-reasons.ts";

const UNKNOWN = utf8(VoidReason.unknownOp);

export function hasSkippedOps(read: StateReader): boolean {
  for (const [key, value] of read.table("system-ops").range()) {
    // The reason is the last field, so other rows need no decoding.
    if (equalBytes(value.subarray(-UNKNOWN.length), UNKNOWN) && isLevelOp(toOp(key, value).op)) return true;
  }
  return false;
}
