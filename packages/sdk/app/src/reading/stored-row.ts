/** One state of a row as a node has sent it, or as own writes will leave it. */
import { authorOf, type FieldReader, type Json, type rowsV1 } from "@lattice/rows/client";
import type { TableSchema } from "../schema/table-schema.ts";

export class StoredRow {
  /** A row with writes that the node has not reported yet has no `tips`. */
  readonly message: rowsV1.Row;
  /** Includes the fields that the app does not know. */
  readonly fields: Readonly<Record<string, Json>>;
  /** What the app sees, or why the row fails its schema. */
  readonly values: Record<string, unknown> | string;
  readonly read: FieldReader;

  constructor(schema: TableSchema, message: rowsV1.Row) {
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
    this.values = schema.read(this.read);
  }

  get id(): string {
    return this.message.id;
  }
}
