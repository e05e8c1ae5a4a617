/**
 * The *notes* of one store in the table `file_notes`: which files the store should have, and who else holds them.
 *
 * Notes are a set of *entries*. Each entry has its own row, so that an upload writes the same amount however many files
 * the store has. The column `store` of such a row is `<store>/1/<entry>`.
 *
 * Earlier releases have also written entries as one text, in the row `<store>`. The next write turns those into rows.
 */
import { joinNotes, splitNotes } from "@lattice/files";
import type { Database } from "./engines.ts";
import type { Fence } from "./fence.ts";

/** What the database has. */
export interface SavedNotes {
  readonly entries: ReadonlySet<string>;
  /** The column `store` of each row. */
  readonly rowNames: ReadonlySet<string>;
}

const ENTRY_INFIX = "/1/";

/** A change for `Fence.run` that deletes all notes of the store `$3`. */
export const DELETE_NOTES: string = `delete from lattice.file_notes using held where team = $1 and (store = $3 or ${isEntryOf("$3")})`;

export async function readFileNotes(
  database: Database,
  { team, store }: { team: string; store: string },
): Promise<SavedNotes> {
  const rows = await database.query<{ name: string; notes: string }>(
    `select store as name, notes from lattice.file_notes where team = $1 and (store = $2 or ${isEntryOf("$2")})`,
    [team, store],
  );
  const entries = rows.flatMap(({ name, notes }) =>
    name === store ? [...(splitNotes(notes) ?? [])] : [name.slice(store.length + ENTRY_INFIX.length)],
  );
  return { entries: new Set(entries), rowNames: new Set(rows.map(({ name }) => name)) };
}

/** Returns undefined if there are no entries. */
export function textOfNotes({ entries }: SavedNotes): string | undefined {
  return entries.size === 0 ? undefined : joinNotes(entries);
}

/** Writes only how `text` differs from `saved`. */
export async function writeFileNotes(
  fence: Fence,
  { store, text, saved }: { store: string; text: string; saved: SavedNotes },
): Promise<SavedNotes> {
  const entries = splitNotes(text) ?? new Set<string>();
  const rowNames = new Set(entries.values().map((entry) => store + ENTRY_INFIX + entry));
  await fence.run({
    changes: [
      "insert into lattice.file_notes select id, unnest($3::text[]), '' from held on conflict do nothing",
      // Without the test for an empty list, PostgreSQL may read all rows of the team to find none.
      "delete from lattice.file_notes using held where cardinality($4::text[]) > 0 and team = $1 and store = any($4)",
    ],
    values: [[...rowNames.difference(saved.rowNames)], [...saved.rowNames.difference(rowNames)]],
  });
  return { entries, rowNames };
}

/** The range can use the index. Its bounds are digits, because all collations agree on their order. */
function isEntryOf(store: `$${number}`): string {
  return `(store > ${store} || '/0' and store < ${store} || '/2' and starts_with(store, ${store} || '${ENTRY_INFIX}'))`;
}
