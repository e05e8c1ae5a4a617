import type { IMessageType } from "@protobuf-ts/runtime";

const nestedNames = new WeakMap<object, readonly string[]>();

/**
 * Completes a partial message, as `type.create(partial)` does. Most requests, responses and events set only scalar
 * fields. For these, reflection would cost more than the method itself.
 */
export function toMessage(type: IMessageType<any>, partial: object): object {
  const given = partial as Record<string, unknown>;
  for (const name of nestedNamesOf(type))
    if (given[name] !== undefined) return type.create(partial) as object;
  const message = type.create() as Record<string, unknown>;
  for (const name in given) if (given[name] !== undefined) message[name] = given[name];
  return message;
}

function nestedNamesOf(type: IMessageType<any>): readonly string[] {
  let names = nestedNames.get(type);
  if (names === undefined) {
    names = type.fields
      .filter(({ kind, repeat, oneof }) => (kind !== "scalar" && kind !== "enum") || repeat || oneof)
      .map(({ oneof, localName }) => oneof ?? localName);
    nestedNames.set(type, names);
  }
  return names;
}
