import { checkpoint, weaver } from "@lattice/proto";
import { decodeMessage } from "../state/decode-ops.ts";

export function checkpointIn(op: weaver.SystemOp): checkpoint.Checkpoint | undefined {
  if (op.op.oneofKind !== undefined) return undefined;
  return decodeMessage(checkpoint.CheckpointOp, weaver.SystemOp.toBinary(op))?.checkpoint;
}
