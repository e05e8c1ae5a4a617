/** Decodes the ops of an intention. Returns undefined if they are invalid. */
import type { Intention } from "@lattice/model";
import { weaver } from "@lattice/proto";
import type { AuthorRole, Op, StoreType } from "@lattice/store";
import { BinaryReader, type BinaryReadOptions, type IMessageType } from "@protobuf-ts/runtime";

/** The defaults of protobuf-ts, which would create a decoder for each message. That takes longer than the rest. */
const DECODER = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });
const READING: BinaryReadOptions = {
  readUnknownField: true,
  readerFactory: (bytes) => new BinaryReader(bytes, DECODER),
};

export function decodeOps(intention: Intention): weaver.Ops | undefined {
  return decodeMessage(weaver.Ops, intention.ops);
}

export function decodePayload(
  type: StoreType,
  intention: Intention,
  { schema, payload: bytes }: weaver.AppOp,
  role?: AuthorRole,
): Op<any> | undefined {
  const { id, hash, author, seq, timestamp } = intention;
  const payload = decodeMessage<object>(type.payloadOf?.(schema) ?? type.payload, bytes);
  return payload && { id, hash, author, seq, timestamp, role, payload };
}

function decodeMessage<T extends object>(type: IMessageType<T>, bytes: Uint8Array): T | undefined {
  try {
    return type.internalBinaryRead(READING.readerFactory(bytes), bytes.length, READING);
  } catch {
    return undefined;
  }
}
