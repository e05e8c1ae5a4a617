/** The schemas of a circle's tables. Each is an ordinary schema under an *open name*, which makes the node seal and open its values. */
import { everyCircleTableName, openTableName, storedCircleTable } from "@lattice/rows/circles";
import { circleIdOf, type CircleAddress } from "@lattice/store/internal/circles";
import type { TableDefinition } from "../schema/fields.ts";
import { nameInData } from "../schema/stored-as.ts";
import {
  invalid,
  latticeKindOf,
  ruleOf,
  storedTableName,
  TableSchema,
  type FieldSchema,
  type Tables,
} from "../schema/table-schema.ts";

export interface AppTables {
  readonly tables: Tables;
  readonly circleTables: Tables;
}

/** Without an address, the schemas name each table in all circles, which `emptyTrash` and the warnings about the schema use. */
export function circleSchemasOf(app: AppTables, address?: CircleAddress): TableSchema[] {
  return Object.keys(app.circleTables).map((name) => new CircleSchema(name, app, address));
}

class CircleSchema extends TableSchema {
  override readonly sealedFields: ReadonlySet<string>;

  constructor(name: string, { tables, circleTables }: AppTables, address: CircleAddress | undefined) {
    const storedNameOf = (table: string): string =>
      Object.hasOwn(circleTables, table)
        ? openNameOf(table, circleTables[table]!, address)
        : storedTableName(table, tables);
    super(name, { ...tables, ...circleTables }, storedNameOf);

    const definition = circleTables[name]!;
    this.sealedFields = new Set(
      [...this.fields.keys()].filter((field) => !isPlain(definition.fields[field])),
    );
    if (address === undefined) return;
    const circleId = circleIdOf(address);
    this.lastingName = storedCircleTable({ circleId, name: nameInData(name, definition), rule: this.rule });
  }

  override queriedField(name: string): FieldSchema {
    if (!this.sealedFields.has(name)) return this.field(name);
    throw invalid(
      `${this.name}.${name} is sealed, so a query cannot compare, group or add it up: use filter, and sort or count the rows in the app`,
    );
  }
}

function openNameOf(
  nameInApp: string,
  definition: TableDefinition,
  address: CircleAddress | undefined,
): string {
  const table = { name: nameInData(nameInApp, definition), rule: ruleOf(definition) };
  if (address === undefined) return everyCircleTableName(table);
  const plain = Object.entries(definition.fields).filter(([, field]) => isPlain(field));
  return openTableName({
    ...table,
    address,
    plainFields: plain.map(([name, field]) => nameInData(name, field)),
  });
}

/** The node must read refs and ranks, and neither holds what a user has typed. */
function isPlain(field: unknown): boolean {
  const kind = latticeKindOf(field);
  return kind === "ref" || kind === "order";
}
