/**
 * The name under which a circle's table is stored. It is a released format. Core; no I/O.
 *
 *   "$" ‖ the circle's id in base64url, 22 letters ‖ ":" ‖ the table's name, and its write rule as usual
 */
import { isCircleTable } from "../names.ts";
import { splitName, storedName, type WriteRule } from "../rules.ts";
import { fromBase64url, toBase64url } from "./base64url.ts";

export interface StoredCircleTable {
  readonly circleId: Uint8Array;
  readonly name: string;
  readonly rule?: WriteRule | undefined;
}

export function storedCircleTable({ circleId, name, rule }: StoredCircleTable): string {
  return storedName(prefixOf(circleId) + name, rule);
}

/** Undefined for an ordinary table. */
export function parseStoredCircleTable(stored: string): StoredCircleTable | undefined {
  if (!isCircleTable(stored)) return undefined;
  const colonAt = stored.indexOf(":");
  return { circleId: fromBase64url(stored.slice(1, colonAt))!, ...splitName(stored.slice(colonAt + 1)) };
}

/** The start of the names of all tables of a circle. */
export function prefixOf(circleId: Uint8Array): string {
  return `$${toBase64url(circleId)}:`;
}
