/** Converts between the values of programs and the bytes that a store keeps. Runs in browsers. */
import { kindOf, tagOf } from "@lattice/model/check-options";
import { LatticeError } from "@lattice/model/errors";

/** Text and bytes are stored unchanged, everything else as JSON. */
export type MapValue = NonNullable<unknown> | null;

/** Throws `invalid-argument` if the text has half of a character, which UTF-8 cannot hold. */
export function encodeText(what: string, text: unknown): Uint8Array {
  if (typeof text !== "string")
    throw new LatticeError("invalid-argument", `the ${what} must be a string, not ${kindOf(text)}`);
  if (/\p{Surrogate}/u.test(text))
    throw new LatticeError("invalid-argument", `the ${what} is not valid text: it has half of a character`);
  return new TextEncoder().encode(text);
}

const decoder = /* @__PURE__ */ new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });

/** Returns undefined if the bytes are not valid UTF-8. */
export function decodeText(bytes: Uint8Array): string | undefined {
  try {
    return decoder.decode(bytes);
  } catch {
    return undefined;
  }
}

/** Throws `invalid-argument` if JSON cannot hold the value. */
export function encodeValue(key: string, value: unknown): Uint8Array {
  if (value instanceof Uint8Array) return value;
  if (typeof value === "string") return encodeText(`value of "${key}"`, value);
  return new TextEncoder().encode(toJson(key, value));
}

function toJson(key: string, value: unknown): string {
  const refuse = (why: string, cause?: unknown): LatticeError =>
    new LatticeError("invalid-argument", `cannot store the value of "${key}": ${why}`, { cause });
  let json: string | undefined;
  try {
    json = JSON.stringify(value, function (this: unknown, _name: string, part: unknown) {
      // JSON leaves out fields that are undefined, which reads back as the same.
      if (isJson(part) || (part === undefined && !Array.isArray(this))) return part;
      throw refuse(`JSON has no ${kindOf(part).replace(/^an? /, "")}`);
    }) as string | undefined;
  } catch (error) {
    if (error instanceof LatticeError) throw error;
    const [why = ""] = String(error instanceof Error ? error.message : error).split("\n");
    throw refuse(why, error);
  }
  if (json === undefined) throw refuse("JSON has no undefined");
  return json;
}

/** `JSON.stringify` silently writes `null` for NaN, and `{}` for a `Map` or a promise. */
function isJson(part: unknown): boolean {
  if (typeof part === "number") return Number.isFinite(part);
  if (typeof part === "object") return /^(Null|Object|Array|Number|String|Boolean)$/.test(tagOf(part));
  return typeof part === "string" || typeof part === "boolean";
}
