/**
 * The form in which a table stores a sealed value. It is a released format. Core; no I/O.
 *
 *   {"$sealed":"…"}   the circle's payload for the JSON of the value, in base64url
 */
import { LatticeError, sizeText, utf8 } from "@lattice/model";
import type { Circle, SealedValue, ValuePlace } from "@lattice/store/internal/circles";
import type { RowsOp } from "../gen/lattice/rows/v1/rows.ts";
import { isCanonical } from "../json.ts";
import { SEALED_VALUE_BYTES_MAX } from "../limits.ts";
import { isFile, REMOVED } from "../state/content.ts";
import { byteCount, decodeUtf8, fitsInBytes } from "../utf8.ts";
import { fromBase64url, toBase64url } from "./base64url.ts";
import { parseStoredCircleTable } from "./stored-name.ts";

/** The content of a field, with the device that has written it. */
export interface WrittenValue {
  readonly content: string;
  readonly author: Uint8Array;
}

const START = '{"$sealed":"';
const END = '"}';

export function sealValue(circle: Circle, place: ValuePlace, content: string): string {
  checkValueSize(place.field, content);
  return START + toBase64url(circle.seal(utf8(content), place)) + END;
}

/** Returns a removal or a plain value as it is. Undefined for a file, and for a value that does not count or open. */
export function openValue(circle: Circle, place: ValuePlace, value: WrittenValue): string | undefined {
  const { content, author } = value;
  // An admin outside the circle removes the values of deleted rows before an erasure.
  if (content === REMOVED) return content;
  if (isFile(content) || !circle.isInside() || !circle.counts(author)) return undefined;
  if (!looksSealed(content)) return content;

  const payload = payloadIn(content);
  const plain = payload && circle.open(payload, place, author);
  const opened = plain && decodeUtf8(plain);
  // `apply` could not check it, and replies contain it without parsing.
  return opened !== undefined && opened !== REMOVED && isCanonical(opened) ? opened : undefined;
}

/** Whether a value may open later, unlike a forged one. */
export function needsMissingKey(circle: Circle, { content, author }: WrittenValue): boolean {
  const payload = circle.lacksKeys() && looksSealed(content) ? payloadIn(content) : undefined;
  return payload !== undefined && circle.counts(author) && circle.lacksKeyOf(payload);
}

/** Whether a value has overtaken the note of its key. A write may replace it, because that note may never come. */
export function needsMissingNote(circle: Circle, { content, author }: WrittenValue): boolean {
  const payload = looksSealed(content) ? payloadIn(content) : undefined;
  return payload !== undefined && circle.lacksNoteOf(payload) && circle.counts(author);
}

/** `apply` need not have checked the op, because it may be cut. */
export function sealedValuesOf({ rows }: RowsOp): SealedValue[] {
  return rows.flatMap(({ table, cells }) => {
    const circleId = parseStoredCircleTable(table)?.circleId;
    if (circleId === undefined) return [];
    const payloads = cells.flatMap(({ value }) => (looksSealed(value) && payloadIn(value)) || []);
    return payloads.map((sealed) => ({ circleId, sealed }));
  });
}

export function looksSealed(content: string): boolean {
  return content.startsWith(START);
}

export function checkValueSize(field: string, content: string): void {
  if (fitsInBytes(content, SEALED_VALUE_BYTES_MAX)) return;
  throw new LatticeError(
    "too-large",
    `the value of "${field}" has ${byteCount(content)} bytes; at most ${SEALED_VALUE_BYTES_MAX} (${sizeText(SEALED_VALUE_BYTES_MAX)}) are allowed in a circle: split it`,
  );
}

function payloadIn(content: string): Uint8Array | undefined {
  return content.endsWith(END) ? fromBase64url(content.slice(START.length, -END.length)) : undefined;
}
