/** The text form of ids: of stores, nodes, authors and writes. Runs in browsers. */
import { kindOf } from "../check-arguments.ts";
import { LatticeError } from "../errors.ts";

export const STORE_ID_BYTES = 16;

/** Formats the id of a store as 8-4-4-4-12 hex digits, like the command line, and every other id as hex. */
export function idText(id: Uint8Array): string {
  if (!(id instanceof Uint8Array))
    throw new LatticeError("invalid-argument", `an id must be a Uint8Array, not ${kindOf(id)}`);
  const hex = Array.from(id, (byte) => byte.toString(16).padStart(2, "0")).join("");
  return id.length === STORE_ID_BYTES ? hex.replace(/^(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-") : hex;
}

/** Returns the bytes of an id, which can be text. Throws `invalid-argument` if it does not have that size. */
export function idBytes(what: string, id: Uint8Array | string, size: number): Uint8Array {
  if (id instanceof Uint8Array && id.length === size) return id;
  const hex = typeof id === "string" ? id.trim().replaceAll("-", "") : "";
  if (hex.length === 2 * size && /^[0-9a-f]*$/i.test(hex))
    return Uint8Array.from({ length: size }, (_, at) => Number.parseInt(hex.slice(2 * at, 2 * at + 2), 16));
  throw new LatticeError(
    "invalid-argument",
    `${what} must be an id of ${size} bytes, as a Uint8Array or as ${2 * size} hex digits`,
  );
}
