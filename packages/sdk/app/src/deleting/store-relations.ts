/**
 * Stores which refs of the app cascade, so that the command, exports and copies leave out the rows that the app shows as
 * deleted. Only admins may do that, so it happens once an open team knows this device as one.
 */
import { LatticeError } from "@lattice/model";
import { relationChanges, RELATIONS_TABLE, type rowsV1, type TableRelations } from "@lattice/rows/client";
import type { TableSchema } from "../schema/table-schema.ts";
import type { TeamParts } from "../team-parts.ts";

/** It never rejects, and may go on after it has resolved. */
export async function storeRelations(parts: TeamParts): Promise<void> {
  const { people, members, tables, extension } = parts;
  const schemas = [...tables.options.schemas, ...(extension?.everyTable().schemas ?? [])];
  // An app without refs has no relation to add or remove, and so saves the request.
  if (!schemas.some(hasRef)) return;
  const wanted = [...tables.options.schemas.map(relationsOf), ...(extension?.relations() ?? [])];

  let storing: Promise<void> | undefined;
  const storeIfAdmin = (): void => {
    if (people.me().isAdmin) storing ??= storeIfOutdated(parts, wanted).catch(tryAtNextOpening);
  };
  members.watch(storeIfAdmin);
  storeIfAdmin();
  // Without a cascade there is rarely anything to write, so the opening does not wait.
  if (wanted.some(({ relations }) => relations.length > 0)) await storing;
}

export function relationsOf(schema: TableSchema): TableRelations {
  const fields = Array.from(schema.fields.keys(), (name) => schema.storedField(name));
  return { table: schema.storedName, isInCircles: false, fields, relations: schema.relations };
}

function hasRef({ fields }: TableSchema): boolean {
  return [...fields.values()].some((field) => field.kind === "value" && field.refersTo !== undefined);
}

/** It reads first, because a write would make the app's first reads wait for the whole start of the node. */
async function storeIfOutdated(parts: TeamParts, wanted: readonly TableRelations[]): Promise<void> {
  if (relationChanges(await storedRows(parts), wanted).length === 0) return;
  // Another admin may have stored them meanwhile.
  const storing = parts.tablesStore.firstSync().then(() => {
    const writing = writeChanges(parts, wanted).catch(tryAtNextOpening);
    parts.savingSteps.add(() => writing);
    return writing;
  }, tryAtNextOpening);
  // The first sync with other devices may take long. A new team has none, and so has its relations from the start.
  if (parts.members.read().value.length === 1) await storing;
}

async function writeChanges(parts: TeamParts, wanted: readonly TableRelations[]): Promise<void> {
  const changes = relationChanges(await storedRows(parts), wanted);
  if (changes.length === 0) return;
  const noteSaved = parts.noteUnsaved();
  await parts.tablesStore.client.write({ changes }).finally(noteSaved);
}

/** The app works without stored relations, and must open even if it cannot write, as in an archived team. */
function tryAtNextOpening(): void {}

async function storedRows({ tablesStore }: TeamParts): Promise<rowsV1.Row[]> {
  try {
    return (await tablesStore.client.list({ table: RELATIONS_TABLE })).rows;
  } catch (error) {
    if (LatticeError.from(error).details["unknown"] === "table") return [];
    throw error;
  }
}
