/** The only code that turns the payload of a store type into the bytes of a write, and back. Core. */
import type { Intention } from "@lattice/model";
import type { weaver } from "@lattice/proto";
import type { AuthorRole, Op, StoreType } from "@lattice/store";
import type { Origin, Sealable } from "../base/cipher.ts";
import { encodeMessage } from "../base/encode-message.ts";
import { decodeMessage } from "./decode-ops.ts";

export function encodePayload(type: StoreType, payload: object, schema: number): weaver.AppOp {
  return { schema, payload: encodeMessage(type.payload, payload) };
}

/** The op as it is written to the log. */
export function sealPayload({ cipher }: Sealable, app: weaver.AppOp, origin: Origin): weaver.AppOp {
  return cipher === undefined ? app : { ...app, payload: cipher.seal(app.payload, origin) };
}

/** The op in plain text. Undefined if it is encrypted and does not open. */
export function openPayload(
  { cipher }: Sealable,
  app: weaver.AppOp,
  origin: Origin,
): weaver.AppOp | undefined {
  if (cipher === undefined) return app;
  const payload = cipher.open(app.payload, origin);
  return payload && { ...app, payload };
}

/** Takes plain text. Returns undefined if the bytes are invalid. With "drop", fields that the op's schema lacks are not encoded again later. */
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
  const plain = openPayload(type, app, intention);
  const payload = plain && decodePayload(type, plain);
  return payload && { id, hash, author, seq, timestamp, schema: app.schema, role, payload };
}
