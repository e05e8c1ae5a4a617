/**
 * One state of a row: the message that a node has sent, or one that predicts what the app's own writes will
 * make of it.
 *
 * It never changes, and a new state is a new object. It parses the fields and checks them against the schema
 * once, for all queries. Conditions and orders read it through `read` and `readToSort`, so that the app
 * selects and sorts rows by the node's rules.
 */
import {
  authorOf,
  fieldOfInstant,
  instantOf,
  type FieldReader,
  type Json,
  type rowsV1,
} from "@lattice/rows/client";
import type { TableSchema } from "../schema/table-schema.ts";

/**
 * `$created` and `$updated`, if they come from own writes that the node has not reported yet. They are by the
 * clock of the app.
 */
type OwnTimes = ReadonlyMap<string, number>;

/** Later than any time that a node gives to a write. The own time is added to it, so own writes keep their order. */
const AFTER_ALL_MS = 2 ** 48;

export class StoredRow {
  /**
   * Its `tips` are the latest writes to the row. It has none while the row shows own writes that the node has not
   * reported yet, so that the row does not pass for confirmed by others.
   */
  readonly message: rowsV1.Row;
  /**
   * The values by their *stored* names, which nodes use, and which stay the same if an app renames a field. It includes
   * the fields that the app does not know.
   */
  readonly fields: Readonly<Record<string, Json>>;
  /**
   * The values that the app sees, by its own names. If the row fails the schema, this is the problem as a
   * string.
   */
  readonly values: Record<string, unknown> | string;
  /**
   * Returns a field by its stored name, or its default. It also knows `id`, `$author`, `$created`,
   * `$updated`, and the instant fields, by which queries compare times.
   */
  readonly read: FieldReader;
  /**
   * Like `read`, but the times of unreported own writes come after all others, whatever the app's clock said.
   * The node will date those writes after all that it has, so the row sorts now where it will sort then.
   */
  readonly readToSort: FieldReader;
  /**
   * Undefined for a row from the node. It is public because a further own write to the row takes over its `$created`.
   */
  readonly ownTimes: OwnTimes | undefined;

  constructor(schema: TableSchema, message: rowsV1.Row, ownTimes?: OwnTimes) {
    // An empty text, which is the default of the message, means no fields.
    const fields = JSON.parse(message.fields || "{}") as Record<string, Json>;
    this.message = message;
    this.fields = fields;
    /** Sorting asks for an instant many times. */
    let instants: Map<string, Json | undefined> | undefined;
    this.read = (name) => {
      if (name === "id") return message.id;
      // This needs the table and the id, because under the write rule `author` the id of a row names its author.
      if (name === "$author") return authorOf({ table: schema.storedName, id: message.id }, message.author);
      if (name === "$created") return message.createdMs;
      if (name === "$updated") return message.updatedMs;
      const timeField = fieldOfInstant(name);
      if (timeField !== undefined) {
        instants ??= new Map();
        if (!instants.has(name)) instants.set(name, instantOf(this.read(timeField)));
        return instants.get(name);
      }
      // `??` would not do: a stored null is a value, and must not become the default.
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
