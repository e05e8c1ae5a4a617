/** Measures a protobuf message without recursion, before its decoder recurses. Core. */
import { APPLIED_DEPTH_MAX } from "@lattice/model";
import { WireType, type BinaryReadOptions, type IMessageType } from "@protobuf-ts/runtime";

type Fields = IMessageType<object>["fields"];

const recursiveByType = new WeakMap<object, boolean>();

/** Whether the message has more than `APPLIED_DEPTH_MAX` levels. It may throw if the bytes are malformed. */
export function isTooDeep(
  type: IMessageType<any>,
  bytes: Uint8Array,
  readerOf: BinaryReadOptions["readerFactory"],
): boolean {
  // Each level takes at least two bytes.
  if (bytes.length < 2 * APPLIED_DEPTH_MAX || !isRecursive(type)) return false;
  const reader = readerOf(bytes);
  const open = [{ fields: type.fields, end: bytes.length }];
  for (let at = open.at(-1); at !== undefined && open.length <= APPLIED_DEPTH_MAX; at = open.at(-1)) {
    if (reader.pos >= at.end) {
      open.pop();
      continue;
    }
    const [no, wireType] = reader.tag();
    const fields = wireType === WireType.LengthDelimited ? innerFields(at.fields, no) : undefined;
    if (fields === undefined) reader.skip(wireType);
    else open.push({ fields, end: reader.uint32() + reader.pos });
  }
  return open.length > 0;
}

function innerFields(fields: Fields, no: number): Fields | undefined {
  const field = fields.find((each) => each.no === no);
  if (field?.kind === "message") return field.T().fields;
  // An entry of a map is a message with its value in field 2.
  if (field?.kind === "map" && field.V.kind === "message")
    return [{ ...field, kind: "message", no: 2, T: field.V.T }];
  return undefined;
}

function isRecursive(type: IMessageType<any>): boolean {
  const known = recursiveByType.get(type);
  if (known !== undefined) return known;
  // A type that is met again before its own answer is known lies on a cycle.
  recursiveByType.set(type, true);
  const result = type.fields.some((field) => {
    const inner = field.kind === "map" ? field.V : field;
    return inner.kind === "message" && isRecursive(inner.T());
  });
  recursiveByType.set(type, result);
  return result;
}
