/** Tells a developer where the data and the schema disagree. Only development loads it. */
import { counted } from "@lattice/model";
import { shownName, type rowsV1 } from "@lattice/rows/client";
import type { TeamParts } from "../team-parts.ts";
import type { TableSchema } from "./table-schema.ts";

type Mismatch = readonly [subject: string, text: string];

const KINDS: Readonly<Record<string, string>> = { set: "setOf()", file: "file()", text: "richText()" };
const PLAIN = "a plain value";
const RENAMED = "but is not in the schema. If you renamed it, use storedAs";

/** Looks now, and whenever writes have arrived or a member has synced. Each mismatch is told once. */
export function warnOfMismatches(parts: TeamParts, schemas: readonly TableSchema[]): void {
  const told = new Set<string>();
  let last = Promise.resolve();
  let isQueued = false;
  const look = async (): Promise<void> => {
    isQueued = false;
    const { tables } = await parts.tablesStore.client.tables({});
    for (const [subject, text] of tables.flatMap((table) => mismatchesIn(table, schemas)))
      // oxlint-disable-next-line no-console
      if (told.size < told.add(subject).size) console.warn(`Lattice: ${subject} ${text}.`);
  };
  const queue = (): void => {
    // The app's own queries report a store that cannot be read.
    if (!isQueued) last = last.then(look).catch(() => undefined);
    isQueued = true;
  };
  parts.steps.add(queue);
  parts.holdings.watch(queue);
  queue();
}

function mismatchesIn({ name, count, fields }: rowsV1.Table, schemas: readonly TableSchema[]): Mismatch[] {
  const schema = schemas.find(({ storedName }) => shownName(storedName) === name);
  if (schema !== undefined) return fields.flatMap((field) => mismatchesOf(field, schema));
  if (count === 0) return [];
  const plain = withoutRule(name);
  const text = schemas.some(({ storedName }) => withoutRule(shownName(storedName)) === plain)
    ? "under another write rule, which the app does not show. Put the rule back, or copy the rows"
    : `${RENAMED}("${plain}", table(…))`;
  return [[`the table ${name}`, `has ${counted(count, "row")}, ${text}`]];
}

function mismatchesOf({ name, kind, count }: rowsV1.Field, schema: TableSchema): Mismatch[] {
  const own = schema.fieldCalled(name);
  const values = counted(count, "value");
  if (own === undefined)
    return name.startsWith("~")
      ? []
      : [[`${schema.name}.${name}`, `has ${values}, ${RENAMED}("${name}", …)`]];
  const [stored, declared] = [kind, schema.field(own).kind].map((each) => KINDS[each] ?? PLAIN);
  const text = `has ${values} stored as ${stored}, but the schema says ${declared}. Give the new kind a new name`;
  return stored === declared ? [] : [[`${schema.name}.${own}`, text]];
}

function withoutRule(name: string): string {
  return name.replace(/@(author|admins)$/, "");
}
