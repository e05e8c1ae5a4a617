/**
 * Warns a developer on the console if a team's data has tables or fields that the app's schema lacks, or has in another
 * kind.
 *
 * An app ignores such data, so a field that was renamed without `storedAs` would just look empty. An open team loads
 * this file only if `NODE_ENV` is `development`.
 */
import { counted } from "@lattice/model";
import { shownName, type rowsV1 } from "@lattice/rows/client";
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
    for (const { subject, text } of tables.flatMap((table) => mismatchesOfTable(table, schemas))) {
      if (warnedSubjects.has(subject)) continue;
      warnedSubjects.add(subject);
      // oxlint-disable-next-line no-console
      console.warn(`Lattice: ${subject} ${text}.`);
    }
  };

  // `steps` reports the writes to tables with a live query. A write to any other table shows only in `holdings`, when
  // another member confirms it.
  parts.steps.add(queueCheck);
  parts.holdings.watch(queueCheck);
  queueCheck();
}

/**
 * The node names a table together with its write rule, as in `posts@author`. `shownName` gives that form for the name
 * under which the app stores a table.
 */
function mismatchesOfTable(table: rowsV1.Table, schemas: readonly TableSchema[]): Mismatch[] {
  const { name, count, fields } = table;
  const schema = schemas.find(({ storedName }) => shownName(storedName) === name);
  if (schema !== undefined) return fields.flatMap((field) => mismatchesOfField(field, schema));
  // This is only defensive: the node lists the tables that have rows.
  if (count === 0) return [];

  const plainName = withoutRule(name);
  // The rule is part of the stored name, so an app that changes it gets a new, empty table.
  const hasOtherRule = schemas.some(({ storedName }) => withoutRule(shownName(storedName)) === plainName);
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
  if (stored === declared) return [];
  const text = `has ${values} stored as ${stored}, but the schema says ${declared}. Give the new kind a new name`;
  return [{ subject: `${schema.name}.${nameInApp}`, text }];
}

function declarationOf(kind: string): string {
  return DECLARATION_BY_KIND[kind] ?? "a plain value";
}

function withoutRule(name: string): string {
  return name.replace(/@(author|admins)$/, "");
}
