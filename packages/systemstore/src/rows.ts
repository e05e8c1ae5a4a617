/** The keys of the system table, and how its rows are read. */
import { prefixEnd, utf8 } from "@lattice/model";
import { damagedState, type StateTable } from "@lattice/store";

/** The tables that the system needs in the state of every store. */
export const SYSTEM_TABLES = ["system", "system-ops"] as const;
/** Must rise when this code writes other rows for ops that it knew before. Existing rows are then rebuilt. */
export const SYSTEM_LAYOUT = 1;

export const NAME_KEY = utf8("name");
export const SCHEMA_KEY = utf8("schema");
/** Exists if there is an op that release 0.1 does not know. Without it, the table is exactly what that release writes. */
export const LEVEL_OPS_KEY = utf8("level-ops");
/** Exists if a root store has people. Its value is the id from which their rules hold. */
export const PEOPLE_KEY = utf8("people");
/** Like `PEOPLE_KEY`, for the rules of level 4. */
export const TICKETS_KEY = utf8("tickets");
/** Followed by the first key of a person. */
export const PERSON_NAME = utf8("person/");
/** Followed by a member's key. */
export const MEMBER = utf8("member/");
export const STANDING = utf8("standing/");
/** Followed by the hash of a secret. */
export const INVITE = utf8("invite/");
/** Followed by a genesis hash. */
export const CHILD = utf8("child/");
export const STATUS = utf8("status/");
/** Followed by the name of a revocation. */
export const CUT = utf8("cut/");

/** The part of a table that an op needs. */
export type Rows = Pick<StateTable, "get" | "has" | "put">;

export interface RowType<Row> {
  readonly typeName: string;
  fromBinary(bytes: Uint8Array): Row;
}

export function prefixRange(prefix: Uint8Array): { gte: Uint8Array; lt: Uint8Array } {
  return { gte: prefix, lt: prefixEnd(prefix)! };
}

export function readRow<Row>(table: Pick<Rows, "get">, key: Uint8Array, type: RowType<Row>): Row | undefined {
  const stored = table.get(key);
  return stored && parse(type, stored);
}

/** Decodes a stored row. Throws `corrupt` if it is invalid. */
export function parse<Row>(type: RowType<Row>, stored: Uint8Array): Row {
  try {
    return type.fromBinary(stored);
  } catch (cause) {
    throw damagedState(`a row is not a ${type.typeName}`, cause);
  }
}
