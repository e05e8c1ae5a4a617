import { UnknownFieldHandler } from "@protobuf-ts/runtime";

/** Whether a decoded message has a field with this number that its type does not declare. */
export function hasUnknownField(message: object, fieldNumber: number): boolean {
  return UnknownFieldHandler.last(message, fieldNumber) !== undefined;
}
