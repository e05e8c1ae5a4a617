/**
 * The *open name* of a circle's table, under which an app reads and writes its opened values. It is never stored.
 * Core; no I/O.
 *
 *   U+001E ‖ the JSON of [circle, name, plain fields], and the write rule as in a stored name
 *
 * The circle is a name, an array of people in hex, or null for all circles. Earlier releases refuse the control
 * character, so a node of theirs never stores a value unsealed.
 */
import { fromHex, LatticeError, toHex, type PubKey } from "@lattice/model";
import type { CircleAddress } from "@lattice/store/internal/circles";
import { CIRCLE_TABLE_NAME_BYTES_MAX } from "../limits.ts";
import { checkTableName, OPEN_NAME_MARK } from "../names.ts";
import { splitName, storedName, type WriteRule } from "../rules.ts";
import { byteCount } from "../utf8.ts";

export interface CircleTable {
  readonly address: CircleAddress;
  readonly name: string;
  readonly rule?: WriteRule | undefined;
  /** The fields that are not sealed, so that queries can compare them. The whole team can read them. */
  readonly plainFields: readonly string[];
}

/** Without an address, it means this table in all circles. */
export type NamedTable = Omit<CircleTable, "address"> & { readonly address: CircleAddress | undefined };

/** The order of people and fields does not matter. */
export function openTableName({ address, name, rule, plainFields }: CircleTable): string {
  const circle = "name" in address ? address.name : sortedSet(address.people.map((each) => toHex(each)));
  return storedName(OPEN_NAME_MARK + JSON.stringify([circle, name, sortedSet(plainFields)]), rule);
}

/**
 * Names a table in all circles, also in those of other people, for an admin who empties the trash. Only `Trash`, which
 * then lists no rows, and the relations of `DeleteHidden` take it.
 */
export function everyCircleTableName({ name, rule }: Pick<CircleTable, "name" | "rule">): string {
  return storedName(OPEN_NAME_MARK + JSON.stringify([null, name, []]), rule);
}

/** Returns the stored name of an open one, without the id of its circle. */
export function nameInCircle(open: string): string {
  const { name, rule } = parseOpenName(open);
  return storedName(name, rule);
}

export function parseOpenName(open: string): NamedTable {
  const { name: json, rule } = splitName(open.slice(OPEN_NAME_MARK.length));
  const [circle, name, plainFields] = partsOf(json);
  if (typeof name !== "string" || !isTextList(plainFields)) throw invalidName();
  checkTableName(name);
  if (byteCount(name) > CIRCLE_TABLE_NAME_BYTES_MAX)
    throw new LatticeError(
      "invalid-argument",
      `the name "${name}" has ${byteCount(name)} bytes; at most ${CIRCLE_TABLE_NAME_BYTES_MAX} are allowed for a circle's table`,
    );
  return { address: addressOf(circle), name, rule, plainFields };
}

function partsOf(json: string): unknown[] {
  try {
    return [...(JSON.parse(json) as unknown[])];
  } catch (cause) {
    throw invalidName(cause);
  }
}

function addressOf(circle: unknown): CircleAddress | undefined {
  if (circle === null) return undefined;
  if (typeof circle === "string") return { name: circle };
  const people = isTextList(circle) ? circle.map((hex) => fromHex(hex)) : [undefined];
  if (people.includes(undefined)) throw invalidName();
  return { people: people as PubKey[] };
}

function sortedSet(texts: readonly string[]): string[] {
  return [...new Set(texts)].sort();
}

function isTextList(value: unknown): value is string[] {
  return Array.isArray(value) && value.every((each) => typeof each === "string");
}

function invalidName(cause?: unknown): LatticeError {
  return new LatticeError("invalid-argument", "invalid name of a circle's table: use openTableName", {
    cause,
  });
}
