/** Reflection functions that only the command line needs, in addition to `@lattice/rpc/reflecting`. */
import {
  hasPresence,
  isRepeated,
  valueOf,
  type ReflectedMessage,
  type ReflectedType,
} from "@lattice/rpc/reflecting";
import { LongType, ScalarType, type FieldInfo } from "@protobuf-ts/runtime";

export type Message = ReflectedMessage;
export type MessageType = ReflectedType;

/** Whether the field is a plain bool, which is shown as a note on the rest of the message. */
export function isMark(field: FieldInfo): boolean {
  return isBool(field) && !isRepeated(field) && !hasPresence(field);
}

export function isBool(field: FieldInfo): boolean {
  return field.kind === "scalar" && field.T === ScalarType.BOOL;
}

/** Returns the member of the field's oneof that is already set. */
export function oneofMember(message: object, field: FieldInfo): string | undefined {
  if (field.oneof === undefined) return undefined;
  return ((message as Message)[field.oneof] as { readonly oneofKind?: string } | undefined)?.oneofKind;
}

/** Whether there is anything to show. Absent fields, defaults and empty lists are not shown. */
export function isPopulated(message: object, field: FieldInfo): boolean {
  const value = valueOf(message, field);
  if (value === undefined || value === null) return false;
  if (hasPresence(field)) return true;
  if (Array.isArray(value) || value instanceof Uint8Array) return value.length > 0;
  if (typeof value === "object") return Object.keys(value).length > 0;
  // -0 differs from the default.
  return !["", false, 0, 0n, "0"].some((nothing) => Object.is(value, nothing));
}

/** Converts a 64-bit number to the type that the message uses. */
export function longValue(value: bigint, form: LongType | undefined): bigint | string | number {
  if (form === LongType.BIGINT) return value;
  return form === LongType.NUMBER ? Number(value) : value.toString();
}
