/** Translates responses from protobuf to JSON: etcd's field names, 64-bit numbers as strings, and no default values. */
import type { FieldInfo, IMessageType } from "@protobuf-ts/runtime";

type Message = Readonly<Record<string, unknown>>;

/** Fields from this number on are Lattice's own. Strict JSON clients of etcd would refuse them. */
const OWN_FIELDS_START = 1_000;

export function responseJson(type: IMessageType<object>, bytes: Uint8Array): string {
  return JSON.stringify(messageJson(type, type.fromBinary(bytes) as Message));
}

/**
 * Yields the same text for a message that is too large to hold. Each part must consist of whole fields, in their
 * order.
 */
export async function* longResponseJson(
  type: IMessageType<object>,
  parts: Iterable<Uint8Array> | AsyncIterable<Uint8Array>,
): AsyncIterable<string> {
  let separator = "";
  let openList: string | undefined;
  yield "{";
  for await (const part of parts) {
    for (const [name, value] of Object.entries(messageJson(type, type.fromBinary(part) as Message))) {
      const isList = Array.isArray(value);
      const text = isList ? JSON.stringify(value).slice(0, -1) : JSON.stringify(value);
      if (name === openList) yield `,${text.slice(1)}`;
      else yield `${openList === undefined ? "" : "]"}${separator}"${name}":${text}`;
      separator = ",";
      openList = isList ? name : undefined;
    }
  }
  yield openList === undefined ? "}" : "]}";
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
