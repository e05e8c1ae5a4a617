/** Turns a key into a system op, and back. Core. */
import { hasUnknownField, keys, weaver } from "@lattice/proto";

/** That of `CircleOp.sealed_note`. */
const CIRCLE_FIELD = 19;

/** Whether the op claims to hold the note of a circle. It needs none of their code. */
export function isCircleOp(op: weaver.SystemOp): boolean {
  return op.op.oneofKind === undefined && hasUnknownField(op, CIRCLE_FIELD);
}

export function toSystemOp(key: keys.Key): weaver.SystemOp {
  return { ...weaver.SystemOp.fromBinary(keys.KeyOp.toBinary({ key })), schema: 1 };
}

/** Undefined if the op is of another kind, or malformed. */
export function keyIn(op: weaver.SystemOp): keys.Key | undefined {
  if (op.op.oneofKind !== undefined) return undefined;
  try {
    return keys.KeyOp.fromBinary(weaver.SystemOp.toBinary(op)).key;
  } catch {
    return undefined;
  }
}
