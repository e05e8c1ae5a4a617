/**
 * Converts messages to JSON like protobuf-ts, but encodes bytes with `Buffer`. The encoder of protobuf-ts
 * blocks the process for almost a second if a value is large.
 */
import {
  MessageType,
  ReflectionJsonWriter,
  ScalarType,
  type IMessageType,
  type JsonValue,
  type JsonWriteOptions,
} from "@protobuf-ts/runtime";

const OPTIONS = { emitDefaultValues: true, enumAsInteger: false, useProtoFieldName: false };

/** Includes fields with default values, so that readers need not know the defaults. */
export function toJson(type: IMessageType<object>, message: object): JsonValue {
  return writerOf(type).write(message, OPTIONS);
}

const writers = new WeakMap<IMessageType<object>, Writer>();

function writerOf(type: IMessageType<object>): Writer {
  let writer = writers.get(type);
  if (writer === undefined) writers.set(type, (writer = new Writer(type)));
  return writer;
}

class Writer extends ReflectionJsonWriter {
  override message(
    type: IMessageType<object>,
    value: unknown,
    fieldName: string,
    options: JsonWriteOptions,
  ): JsonValue | undefined {
    // An ordinary value keeps its shape.
    if (value === undefined && fieldName === "file") return undefined;
    // Types such as google.protobuf.Timestamp have their own JSON form.
    const isPlain = type.internalJsonWrite === MessageType.prototype.internalJsonWrite;
    if (!isPlain || value === undefined) return super.message(type, value, fieldName, options);
    return toJson(type, value as object);
  }

  override scalar(
    type: ScalarType,
    value: unknown,
    fieldName: string,
    optional: boolean,
    emitDefaultValues: boolean,
  ): JsonValue {
    if (type !== ScalarType.BYTES || !(value instanceof Uint8Array) || value.length === 0) {
      return super.scalar(type, value, fieldName, optional, emitDefaultValues) as JsonValue;
    }
    return Buffer.from(value.buffer, value.byteOffset, value.length).toString("base64");
  }
}
