/** The only code that turns the payload of a store type into the bytes of a write, and back. Core. */
import type { Intention } from "@lattice/model";
import type { weaver } from "@lattice/proto";
import type { AuthorRole, Op, StoreType } from "@lattice/store";
import { encodeMessage } from "../base/encode-message.ts";
import { decodeMessage } from "./decode-ops.ts";

export function encodePayload(type: StoreType, payload: object, schema: number): weaver.AppOp {
  return { schema, payload: encodeMessage(type.payload, payload) };
}

/** Returns undefined if the bytes are invalid. With "drop", fields that the op's schema lacks are not encoded again later. */
export function decodePayload(
  type: StoreType,
  { schema, payload }: weaver.AppOp,
  unknownFields: "keep" | "drop" = "keep",
): object | undefined {
  return decodeMessage<object>(type.payloadOf?.(schema) ?? type.payload, payload, unknownFields);
}

/** The write as its store type sees it. */
export function decodeOp(
  type: StoreType,
  intention: Intention,
  app: weaver.AppOp,
  role?: AuthorRole,
): Op<any> | undefined {
  const { id, hash, author, seq, timestamp } = intention;
  const payload = decodePayload(type, app);
  return payload && { id, hash, author, seq, timestamp, role, payload };
}
