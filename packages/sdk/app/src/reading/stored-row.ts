/** One state of a row as a node has sent it, or as own writes will leave it. */
import { authorOf, type FieldReader, type Json, type rowsV1 } from "@lattice/rows/client";
import type { TableSchema } from "../schema/table-schema.ts";

/** The times of own writes that the node has not reported yet, by the clock of the app. */
type OwnTimes = ReadonlyMap<string, number>;

/** Later than any time that a node gives to a write. */
const AFTER_ALL_MS = 2 ** 48;

export class StoredRow {
  /** A row with writes that the node has not reported yet has no `tips`. */
  readonly message: rowsV1.Row;
  /** Includes the fields that the app does not know. */
  readonly fields: Readonly<Record<string, Json>>;
  /** What the app sees, or why the row fails its schema. */
  readonly values: Record<string, unknown> | string;
  readonly read: FieldReader;
  /** A node dates a write after all that it has. So own writes sort after those, whatever the app's clock said. */
  readonly readToSort: FieldReader;
  readonly ownTimes: OwnTimes | undefined;

  constructor(schema: TableSchema, message: rowsV1.Row, ownTimes?: OwnTimes) {
    const fields = JSON.parse(message.fields || "{}") as Record<string, Json>;
    this.message = message;
    this.fields = fields;
    this.read = (name) => {
      if (name === "id") return message.id;
      if (name === "$author") return authorOf({ table: schema.storedName, id: message.id }, message.author);
      if (name === "$created") return message.createdMs;
      if (name === "$updated") return message.updatedMs;
      return Object.hasOwn(fields, name) ? fields[name] : schema.defaultOf(name);
    };
    this.ownTimes = ownTimes;
    this.readToSort = ownTimes
      ? (name) => (ownTimes.has(name) ? AFTER_ALL_MS + ownTimes.get(name)! : this.read(name))
      : this.read;
    this.values = schema.read(this.read);
  }

  get id(): string {
    return this.message.id;
  }
}
