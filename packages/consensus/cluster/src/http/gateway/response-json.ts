/** Translates responses from protobuf to JSON: etcd's field names, 64-bit numbers as strings, and no default values. */
import { BinaryReader, WireType, type FieldInfo, type IMessageType } from "@protobuf-ts/runtime";

type Message = Readonly<Record<string, unknown>>;

/** Fields from this number on are Lattice's own. Strict JSON clients of etcd would refuse them. */
const OWN_FIELDS_START = 1_000;

export function responseJson(type: IMessageType<object>, bytes: Uint8Array): string {
  return JSON.stringify(messageJson(type, type.fromBinary(bytes) as Message));
}

/** A message whose JSON has begun. */
interface OpenMessage {
  readonly type: IMessageType<object>;
  /** Its end, counted from the start of the response. */
  readonly end: number;
  /** The field that was written last. */
  last?: { readonly name: string; readonly isList: boolean };
}

/**
 * Yields the same text for a message that is too large to hold. Fields must be in their order. A part must end
 * between two fields, which may be those of a nested message.
 */
export async function* longResponseJson(
  type: IMessageType<object>,
  parts: Iterable<Uint8Array> | AsyncIterable<Uint8Array>,
): AsyncIterable<string> {
  const open: OpenMessage[] = [{ type, end: Infinity }];
  let start = 0;
  yield "{";
  for await (const part of parts) {
    yield partJson(open, part, start);
    start += part.length;
  }
  yield endJson(open[0]!);
}

function partJson(open: OpenMessage[], part: Uint8Array, start: number): string {
  const reader = new BinaryReader(part);
  let text = "";
  for (;;) {
    const message = open.at(-1)!;
    const from = reader.pos;
    const { to, cut } = skipWholeFields(reader, Math.min(part.length, message.end - start));
    const fields = messageJson(message.type, message.type.fromBinary(part.subarray(from, to)) as Message);
    for (const [name, value] of Object.entries(fields)) {
      const isList = Array.isArray(value);
      text +=
        nameJson(message, name, isList) +
        JSON.stringify(value).slice(Number(isList), isList ? -1 : undefined);
    }
    if (cut !== undefined) {
      const field = message.type.fields.find(({ no }) => no === cut.no) as FieldInfo & { kind: "message" };
      text += `${nameJson(message, nameOf(field), Boolean(field.repeat))}{`;
      open.push({ type: field.T(), end: start + reader.pos + cut.length });
    } else if (start + to === message.end) text += endJson(open.pop()!);
    else return text;
  }
}

/** `to` is the end of the whole fields. If a field is cut off, the reader stops at the start of its content. */
function skipWholeFields(
  reader: BinaryReader,
  end: number,
): { to: number; cut?: { no: number; length: number } } {
  for (let to = reader.pos; to < end; to = reader.pos) {
    const [no, wireType] = reader.tag();
    if (wireType !== WireType.LengthDelimited) {
      reader.skip(wireType);
      continue;
    }
    const length = reader.uint32();
    if (reader.pos + length > end) return { to, cut: { no, length } };
    reader.pos += length;
  }
  return { to: end };
}

/** Returns what comes before the next value of a field. */
function nameJson(message: OpenMessage, name: string, isList: boolean): string {
  const { last } = message;
  if (last?.name === name) return ",";
  message.last = { name, isList };
  return `${last === undefined ? "" : last.isList ? "]," : ","}"${name}":${isList ? "[" : ""}`;
}

function endJson({ last }: OpenMessage): string {
  return last?.isList === true ? "]}" : "}";
}

function messageJson(type: IMessageType<object>, message: Message): Message {
  const json: Record<string, unknown> = {};
  for (const field of type.fields) {
    const value = field.no < OWN_FIELDS_START ? presentValue(field, message) : undefined;
    if (value === undefined) continue;
    json[nameOf(field)] = Array.isArray(value)
      ? value.map((each) => valueJson(field, each))
      : valueJson(field, value);
  }
  return json;
}

/** Our protos spell etcd's `ID` and `TTL` in lower case, and keep the original as the JSON name. */
function nameOf({ name, jsonName }: FieldInfo): string {
  return /^[A-Z]/.test(jsonName) ? jsonName : name;
}

function presentValue({ oneof, localName }: FieldInfo, message: Message): unknown {
  if (oneof !== undefined) return (message[oneof] as Message)[localName];
  const value = message[localName];
  if (value instanceof Uint8Array || Array.isArray(value)) return value.length > 0 ? value : undefined;
  return value === 0 || value === 0n || value === "" || value === false ? undefined : value;
}

function valueJson(field: FieldInfo, value: unknown): unknown {
  if (field.kind === "message") return messageJson(field.T(), value as Message);
  if (field.kind === "enum") return field.T()[1][value as number] ?? value;
  if (value instanceof Uint8Array)
    return Buffer.from(value.buffer, value.byteOffset, value.length).toString("base64");
  return typeof value === "bigint" ? String(value) : value;
}
