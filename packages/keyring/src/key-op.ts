/** Turns a key into a system op, and back. Core. */
import { decodeMessage } from "@lattice/kernel/internal";
import { keys, weaver } from "@lattice/proto";

export function toSystemOp(key: keys.Key): weaver.SystemOp {
  return { ...weaver.SystemOp.fromBinary(keys.KeyOp.toBinary({ key })), schema: 1 };
}

/** Undefined if the op is of another kind, or malformed. */
export function keyIn(op: weaver.SystemOp): keys.Key | undefined {
  if (op.op.oneofKind !== undefined) return undefined;
  return decodeMessage(keys.KeyOp, weaver.SystemOp.toBinary(op))?.key;
}
