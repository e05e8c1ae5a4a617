/**
 * Finds unknown fields and values of the wrong type in a request, for programs without types. Protobuf would drop a
 * mistyped `dryRun`, and text instead of bytes would look like a key that does not exist. Runs in browsers.
 */
import { checkOptions, kindOf, tagOf, unknownName } from "@lattice/model/check-arguments";
import { LatticeError } from "@lattice/model/errors";
import { ScalarType, type FieldInfo, type IMessageType } from "@protobuf-ts/runtime";
import type { MethodInfo } from "@protobuf-ts/runtime-rpc";

export interface CallOptions {
  readonly signal?: AbortSignal;
  /** Also read a store that waits for newer software, in its last known state. Ignored for commands. */
  readonly stale?: boolean;
}

/** Wraps a method. With a wrong request, a stream throws at once and every other method rejects. */
export function checkingRequests(
  method: MethodInfo,
  run: (request: object, options?: CallOptions) => unknown,
): (request?: object, options?: CallOptions) => unknown {
  return (request = {}, options) => {
    try {
      checkRequest(method, request);
      if (options !== undefined)
        checkOptions(method.localName, options, { signal: "signal?", stale: "boolean?" });
    } catch (error) {
      if (method.serverStreaming) throw error;
      return Promise.reject(error);
    }
    return run(request, options);
  };
}

/** The request can be partial. */
function checkRequest({ localName, I }: MethodInfo, request: unknown): void {
  const problem =
    typeof request === "object" && request !== null
      ? problemIn(I, request as Record<string, unknown>)
      : `the request must be an object such as { ${I.fields.map((field) => field.localName).join(", ")} }, not ${kindOf(request)}`;
  if (problem !== undefined) throw new LatticeError("invalid-argument", `${localName}: ${problem}`);
}

function problemIn(type: IMessageType<any>, message: Readonly<Record<string, unknown>>): string | undefined {
  const fields = fieldsOf(type);
  for (const name in message) {
    const value = message[name];
    if (value === undefined) continue;
    const field = fields.get(name);
    if (field === undefined) return `there is no field ${unknownName(name, [...fields.keys()])}`;
    if (value === null || field.oneof !== undefined || field.kind === "map") continue;
    const problem = field.repeat ? problemInList(field, value) : problemOf(field, value);
    if (problem !== undefined) return problem;
  }
  return undefined;
}

const fieldsByType = new WeakMap<object, ReadonlyMap<string, FieldInfo>>();

/** By their names in an object, where the fields of a `oneof` share one. */
function fieldsOf(type: IMessageType<any>): ReadonlyMap<string, FieldInfo> {
  let fields = fieldsByType.get(type);
  if (fields === undefined) {
    fields = new Map(type.fields.map((field) => [field.oneof ?? field.localName, field]));
    fieldsByType.set(type, fields);
  }
  return fields;
}

function problemInList(field: FieldInfo, list: unknown): string | undefined {
  if (!Array.isArray(list)) return `${field.localName} must be an array, not ${kindOf(list)}`;
  for (const item of list) {
    const problem = problemOf(field, item);
    if (problem !== undefined) return problem;
  }
  return undefined;
}

function problemOf(field: FieldInfo, value: unknown): string | undefined {
  const mustBe = (wanted: string): string => `${field.localName} must be ${wanted}, not ${kindOf(value)}`;
  if (field.kind === "message") {
    if (typeof value !== "object" || value === null) return mustBe("an object");
    return problemIn(field.T(), value as Record<string, unknown>);
  }
  const scalar = field.kind === "scalar" ? field.T : undefined;
  if (scalar === ScalarType.STRING) return typeof value === "string" ? undefined : mustBe("a string");
  if (scalar === ScalarType.BOOL) return typeof value === "boolean" ? undefined : mustBe("a boolean");
  if (scalar === ScalarType.BYTES)
    return value instanceof Uint8Array || tagOf(value) === "Uint8Array" ? undefined : mustBe("a Uint8Array");
  // Protobuf also takes the digits of a long number as text.
  const isLong =
    typeof value === "bigint" || (scalar !== undefined && typeof value === "string" && /^-?\d+$/.test(value));
  const isFloat = scalar === ScalarType.DOUBLE || scalar === ScalarType.FLOAT;
  return isLong || (typeof value === "number" && (isFloat || !Number.isNaN(value)))
    ? undefined
    : mustBe("a number");
}
