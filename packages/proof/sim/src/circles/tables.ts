/** Reads the table of a circle through the API: as an app does, and as it is stored. */
import { LatticeError } from "@lattice/model";
import type { rowsV1 } from "@lattice/rows";
import { openTableName } from "@lattice/rows/circles";
import type { Person } from "../life/person.ts";
import type { CircleTeam } from "./circle-team.ts";
import type { KnownCircle } from "./model/known-circle.ts";

/** The only sealed field. */
export const FIELD = "text";

export interface Reading {
  readonly team: CircleTeam;
  readonly person: Person;
  readonly circle: KnownCircle;
}

export interface Version {
  readonly json: string;
  readonly author: Uint8Array;
}

export function openTableOf({ address }: KnownCircle): string {
  return openTableName({ address, name: "notes", rule: undefined, plainFields: ["rank"] });
}

export function storedTableOf({ id }: KnownCircle): string {
  return `$${Buffer.from(id).toString("base64url")}:notes`;
}

export function shownRows(reading: Reading): Promise<rowsV1.Row[]> {
  return rowsIn(reading, openTableOf(reading.circle));
}

export function storedRows(reading: Reading): Promise<rowsV1.Row[]> {
  return rowsIn(reading, storedTableOf(reading.circle));
}

export function accessOf({ team, person, circle }: Reading): Promise<rowsV1.AccessEvent> {
  return firstOf(person.rows(team.data.id).followAccess({ circle: circle.address }));
}

/** The one that the row shows comes first. */
export function versionsOf({ fields, writes, conflicts }: rowsV1.Row): Version[] {
  const value = (JSON.parse(fields) as Record<string, unknown>)[FIELD];
  const write = writes.find((each) => each.fields.includes(FIELD));
  const others = conflicts.find(({ field }) => field === FIELD)?.versions.slice(1) ?? [];
  return [
    ...(write === undefined ? [] : [{ json: JSON.stringify(value), author: write.author }]),
    ...others.map(({ value: json, author }) => ({ json, author })),
  ];
}

async function rowsIn({ team, person }: Reading, table: string): Promise<rowsV1.Row[]> {
  const rows: rowsV1.Row[] = [];
  for await (const { results, position } of person.rows(team.data.id).follow({ queries: [{ table }] })) {
    rows.push(...results.flatMap((result) => result.rows));
    if (position.length > 0) return rows;
  }
  throw new LatticeError("unavailable", "the stream has ended before its first step");
}

async function firstOf<T>(items: AsyncIterable<T>): Promise<T> {
  for await (const item of items) return item;
  throw new LatticeError("unavailable", "the stream has ended before its first event");
}
