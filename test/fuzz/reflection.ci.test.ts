/** Pages read messages by reflection, and nodes with generated code. If the two disagreed about an operation, so would their states. */
import fc from "fast-check";
import { expect, it } from "vitest";
import { kvstoreV1 } from "../../packages/kvstore/src/index.ts";
import { weaver } from "../../packages/proto/src/index.ts";
import type { StoreType } from "../../packages/store/src/index.ts";
import { anyMessage, fuzzRuns, mutateBytes } from "../../packages/proof/testkit/src/index.ts";

type Message = StoreType["payload"];

/** Returns the same message type without its generated methods, at any depth. */
function reflecting(type: Message): Message {
  const MessageType = Object.getPrototypeOf(type.constructor) as new (
    name: string,
    fields: unknown[],
  ) => Message;
  const fields = type.fields.map((field) =>
    field.kind === "message" ? { ...field, T: () => reflecting(field.T()) } : field,
  );
  return new MessageType(type.typeName, fields);
}

/** Undefined if the bytes are refused. */
function reading(type: Message, bytes: Uint8Array): unknown {
  try {
    return structuredClone(type.fromBinary(bytes));
  } catch {
    return undefined;
  }
}

it.each(
  [weaver.Ops, kvstoreV1.KvOp, kvstoreV1.KvOp1].map((type) => [type.typeName, type as Message] as const),
)("reflection and generated code read the same %s from any bytes", (_name, type) => {
  const samples = fc.sample(anyMessage(type), 200).map((draft) => type.toBinary(type.create(draft([]))));
  const reflective = reflecting(type);
  fc.assert(
    fc.property(mutateBytes(samples.filter(({ length }) => length < 2000)), (bytes) => {
      expect(reading(reflective, bytes)).toEqual(reading(type, bytes));
    }),
    fuzzRuns(300),
  );
});
