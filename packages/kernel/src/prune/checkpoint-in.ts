import { checkpoint, weaver } from "@lattice/proto";
import { decodeMessage } from "../state/decode-ops.ts";

/** It has a file of its own because every page reaches it, and pages load the rest of this folder later. */
export function checkpointIn(op: weaver.SystemOp): checkpoint.Checkpoint | undefined {
  if (op.op.oneofKind !== undefined) return undefined;
  return decodeMessage(checkpoint.CheckpointOp, weaver.SystemOp.toBinary(op))?.checkpoint;
}
