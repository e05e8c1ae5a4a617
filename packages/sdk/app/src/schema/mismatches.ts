/**
 * Warns a developer on the console if a team's data has tables or fields that the app's schema lacks, or has in another
 * kind. That includes the tables of all circles, whose names and counts the whole team can see. It only reads.
 *
 * An app ignores such data, so a field that was renamed without `storedAs` would just look empty. An open team loads
 * this file only if `NODE_ENV` is `development`.
 */
import { counted } from "@lattice/model";
import { everyCircleTableName } from "@lattice/rows/circles";
import { shownName, type rowsV1 } from "@lattice/rows/client";
import { tablesInCircles } from "../circles/tables-in-circles.ts";
import type { TeamParts } from "../team-parts.ts";
import type { TableSchema } from "./table-schema.ts";

interface Mismatch {
  /** The table or the field. Each subject gets only one warning. */
  readonly subject: string;
  /** The rest of the sentence. */
  readonly text: string;
}

/**
 * How an app declares each special kind. The node and the schema use the same names for these, but not for plain
 * values.
 */
const DECLARATION_BY_KIND: Readonly<Record<string, string>> = {
  set: "setOf()",
  file: "file()",
  text: "richText()",
};
const IS_UNKNOWN = "but is not in the schema. If you renamed it, use storedAs";

/** Compares now, and again whenever the data may have changed, until the team closes. */
export function warnOfMismatches(parts: TeamParts, schemas: readonly TableSchema[]): void {
  const warnedSubjects = new Set<string>();
  let lastCheck = Promise.resolve();
  let isCheckQueued = false;

  // Checks run one after another, and at most one waits.
  const queueCheck = (): void => {
    if (isCheckQueued) return;
    isCheckQueued = true;
    // An error is ignored, because the app's own queries report a store that cannot be read.
    lastCheck = lastCheck.then(check).catch(() => undefined);
  };

  const check = async (): Promise<void> => {
    isCheckQueued = false;
    const { tables } = await parts.tablesStore.client.tables({});
    const ofTeam = tables.flatMap((table) => mismatchesOfTable(table, schemas, withoutRule(table.name)));
    for (const { subject, text } of [...ofTeam, ...(await mismatchesInCircles(parts))]) {
      if (warnedSubjects.has(subject)) continue;
      warnedSubjects.add(subject);
      // oxlint-disable-next-line no-console
      console.warn(`Lattice: ${subject} ${text}.`);
    }
  };

  // The listeners hear of the writes to tables with a live query, and of any other write when a member confirms it.
  parts.listeners.add(queueCheck);
  queueCheck();
}

async function mismatchesInCircles({ extension }: TeamParts): Promise<Mismatch[]> {
  if (extension === undefined) return [];
  const { client, schemas } = extension.everyTable();
  const mismatches = (await tablesInCircles(client)).flatMap((table) =>
    mismatchesOfTable(table, schemas, everyCircleTableName({ name: withoutRule(table.name) })),
  );
  return mismatches.map(({ subject, text }) => ({ subject: `in circles, ${subject}`, text }));
}

/**
 * The node names a table together with its write rule, as in `posts@author`. `shownName` gives that form for the name
 * under which the app stores a table. `storedName` is what a schema without a rule would have for this table.
 */
function mismatchesOfTable(
  table: rowsV1.Table,
  schemas: readonly TableSchema[],
  storedName: string,
): Mismatch[] {
  const { name, count, fields } = table;
  const plainName = withoutRule(name);
  const rule = name.slice(plainName.length);
  const namesakes = schemas.filter((each) => withoutRule(shownName(each.storedName)) === storedName);
  const schema = namesakes.find((each) => shownName(each.storedName) === storedName + rule);
  if (schema !== undefined) return fields.flatMap((field) => mismatchesOfField(field, schema));
  // This is only defensive: the node lists the tables that have rows.
  if (count === 0) return [];

  // The rule is part of the stored name, so an app that changes it gets a new, empty table.
  const hasOtherRule = namesakes.length > 0;
  const explanation = hasOtherRule
    ? "under another write rule, which the app does not show. Put the rule back, or copy the rows"
    : `${IS_UNKNOWN}("${plainName}", table(…))`;
  return [{ subject: `the table ${name}`, text: `has ${counted(count, "row")}, ${explanation}` }];
}

function mismatchesOfField({ name, kind, count }: rowsV1.Field, schema: TableSchema): Mismatch[] {
  const nameInApp = schema.fieldCalled(name);
  const values = counted(count, "value");
  if (nameInApp === undefined) {
    // Lattice's own fields, such as `~seen`, are in no schema.
    if (name.startsWith("~")) return [];
    return [{ subject: `${schema.name}.${name}`, text: `has ${values}, ${IS_UNKNOWN}("${name}", …)` }];
  }

  const stored = declarationOf(kind);
  const declared = declarationOf(schema.field(nameInApp).kind);
  if (stored === declared) return mismatchesOfSealing({ name: nameInApp, kind, count }, schema);
  const text = `has ${values} stored as ${stored}, but the schema says ${declared}. Give the new kind a new name`;
  return [{ subject: `${schema.name}.${nameInApp}`, text }];
}

/** The node counts a sealed value as an object, and a ref or an order as a string. `name` is that in the app. */
function mismatchesOfSealing({ name, kind, count }: rowsV1.Field, schema: TableSchema): Mismatch[] {
  const isDeclaredSealed = schema.sealedFields?.has(name);
  if (isDeclaredSealed === undefined || isDeclaredSealed === (kind === "object")) return [];
  const state = isDeclaredSealed
    ? `${counted(count, "unsealed value")}, which the whole team can read`
    : `${counted(count, "sealed value")}, which queries and cascades miss`;
  const text = `has ${state}. Write each value again, with update(row.id, { ${name}: row.${name} })`;
  return [{ subject: `${schema.name}.${name}`, text }];
}

function declarationOf(kind: string): string {
  return DECLARATION_BY_KIND[kind] ?? "a plain value";
}

function withoutRule(name: string): string {
  return name.replace(/@(author|admins)$/, "");
}
