/**
 * Converts messages to JSON and back, for `--json` and for arguments that are messages:
 *
 *   names          as in the .proto, such as `intention_count`; input may also use kebab or camel case
 *   bytes          text if they are UTF-8; otherwise {"base64": "…"}
 *   ids, hashes    hex
 *   64-bit numbers numbers up to 2^53, strings above
 *   enums          the name in kebab case without the common prefix; a number if it has no name
 *   JSON strings   that JSON itself; omitted if the string is empty
 *   absent fields  omitted if absence differs from the default; otherwise the default
 *
 * Invariants
 *  1. Parsing the output gives the same message.
 */
import {
  type ElementInfo,
  elementOf,
  embeddedJson,
  isIdField,
  isLong,
  isRepeated,
  jsonFormOf,
  setValue,
  valueOf,
} from "@lattice/rpc/reflecting";
import { ScalarType, type FieldInfo } from "@protobuf-ts/runtime";
import { didYouMean, fromHex, toHex } from "@lattice/model";
import { decodeUtf8 } from "@lattice/model/internal/untrusted-text";
import { UsageError } from "../errors.ts";
import { longValue, oneofMember, type MessageType } from "./message.ts";
import { enumName, enumNames, fieldSpellings } from "./names.ts";
import { parseFloating, parseInteger } from "./numbers.ts";

export type Json = string | number | boolean | null | readonly Json[] | { readonly [name: string]: Json };

export function toJson(type: Pick<MessageType, "fields">, message: object): Json {
  const json: Record<string, Json> = {};
  for (const field of type.fields) {
    const value = valueOf(message, field);
    const isAbsent = value === undefined || (value === "" && jsonFormOf(field) !== undefined);
    if (!isAbsent) define(json, field.name, fieldToJson(field, value));
  }
  return json;
}

function fieldToJson(field: FieldInfo, value: unknown): Json {
  const element = elementOf(field);
  const one = (item: unknown): Json =>
    jsonFormOf(field) === undefined
      ? elementToJson(element, item, isIdField(field))
      : (embeddedJson(item as string) ?? null);
  if (field.kind === "map") {
    const json: Record<string, Json> = {};
    for (const [key, item] of Object.entries(value as Record<string, unknown>)) define(json, key, one(item));
    return json;
  }
  return isRepeated(field) ? (value as unknown[]).map(one) : one(value);
}

/** Also works for a map key named `__proto__`. */
function define(target: object, name: string, value: unknown): void {
  Object.defineProperty(target, name, { value, enumerable: true, configurable: true, writable: true });
}

export function elementToJson(element: ElementInfo, value: unknown, isId: boolean): Json {
  switch (element.kind) {
    case "message":
      return toJson(element.T(), value as object);
    case "enum": {
      const name = enumName(element, value as number);
      return enumNames(element).has(name) ? name : (value as number);
    }
    case "scalar":
      return scalarToJson(element.T, value, isId);
  }
}

function scalarToJson(type: ScalarType, value: unknown, isId: boolean): Json {
  if (type === ScalarType.BYTES) return bytesToJson(value as Uint8Array, isId);
  if (isLong(type)) {
    const number = Number(value);
    return Number.isSafeInteger(number) ? number : String(value);
  }
  if (typeof value === "number" && (!Number.isFinite(value) || Object.is(value, -0))) {
    return Object.is(value, -0) ? "-0" : String(value);
  }
  return value as string | number | boolean;
}

function bytesToJson(bytes: Uint8Array, isId: boolean): Json {
  if (isId) return toHex(bytes);
  return decodeUtf8(bytes) ?? { base64: Buffer.from(bytes).toString("base64") };
}

/** Throws `UsageError` if the JSON does not fit the message. `name` identifies it in errors. */
export function fromJson(type: MessageType, json: Json, name: string): Record<string, unknown> {
  if (!isObject(json)) throw new UsageError(`${name} must be a JSON object`);
  const message = type.create();
  for (const [key, value] of Object.entries(json)) {
    const field = type.fields.find((candidate) => fieldSpellings(candidate).includes(key));
    if (field === undefined) {
      const known = type.fields.map((candidate) => candidate.name);
      const hint = didYouMean(key, known) || `, only: ${known.join(", ")}`;
      throw new UsageError(`${name} has no field "${key}"${hint}`);
    }
    if (value === null && jsonFormOf(field) !== "value") continue;
    if (oneofMember(message, field) !== undefined) {
      throw new UsageError(`only one ${field.oneof} can be given`);
    }
    setValue(message, field, fieldFromJson(field, value));
  }
  return message;
}

function fieldFromJson(field: FieldInfo, json: Json): unknown {
  const element = elementOf(field);
  const one = (item: Json) =>
    jsonFormOf(field) !== undefined
      ? JSON.stringify(item)
      : elementFromJson(element, item, { name: field.name, isId: isIdField(field) });
  if (field.kind === "map") {
    if (!isObject(json)) throw new UsageError(`${field.name} must be a JSON object`);
    const map = {};
    for (const [key, item] of Object.entries(json)) define(map, key, one(item));
    return map;
  }
  if (!isRepeated(field)) return one(json);
  if (!Array.isArray(json)) throw new UsageError(`${field.name} must be a JSON array`);
  return (json as Json[]).map(one);
}

function elementFromJson(element: ElementInfo, json: Json, field: { name: string; isId: boolean }): unknown {
  switch (element.kind) {
    case "message":
      return fromJson(element.T(), json, field.name);
    case "enum": {
      const value =
        typeof json === "number" ? json : typeof json === "string" ? enumNames(element).get(json) : undefined;
      if (value !== undefined) return value;
      throw new UsageError(`${field.name} must be one of: ${[...enumNames(element).keys()].join(", ")}`);
    }
    case "scalar":
      return scalarFromJson(element, json, field);
  }
}

function scalarFromJson(
  element: ElementInfo & { kind: "scalar" },
  json: Json,
  field: { name: string; isId: boolean },
): unknown {
  const { T: type } = element;
  if (type === ScalarType.BYTES) return bytesFromJson(json, field);
  if (type === ScalarType.STRING && typeof json === "string") return json;
  if (type === ScalarType.BOOL && typeof json === "boolean") return json;
  const isNumeric = typeof json === "number" || typeof json === "string";
  if (type !== ScalarType.STRING && type !== ScalarType.BOOL && isNumeric) {
    if (type === ScalarType.DOUBLE || type === ScalarType.FLOAT)
      return parseFloating(String(json), field.name);
    const value = parseInteger(String(json), { type, name: field.name });
    return isLong(type) ? longValue(value, element.L) : Number(value);
  }
  throw new UsageError(`${field.name}: ${JSON.stringify(json)} has the wrong type`);
}

function bytesFromJson(json: Json, field: { name: string; isId: boolean }): Uint8Array {
  if (typeof json === "string") {
    const bytes = field.isId ? fromHex(json) : new TextEncoder().encode(json);
    if (bytes !== undefined) return bytes;
  } else if (isObject(json) && typeof json["base64"] === "string") {
    return new Uint8Array(Buffer.from(json["base64"], "base64"));
  }
  throw new UsageError(`${field.name} must be ${field.isId ? "hex" : 'text, or {"base64": "…"}'}`);
}

export function isObject(json: Json): json is { readonly [name: string]: Json } {
  return typeof json === "object" && json !== null && !Array.isArray(json);
}
