/**
 * The method `Load`, with which an import inserts or updates many rows of a table. Each is a JSON object. One with the
 * id of an existing row updates that, and one without an id gets a new one.
 *
 * The rows can take several writes, and a write cannot be taken back. So it makes two passes: the first only checks all
 * rows, and the second writes them. Others can write between two batches, so the second pass plans each batch again
 * just before it writes it.
 */
import { LatticeError } from "@lattice/model";
import { stoppedError, withRowNumber } from "../bulk-errors.ts";
import type { LoadedRows, LoadReply, LoadRequest, RowWrite } from "../gen/lattice/rows/v1/rows.ts";
import type { JsonObject } from "../json.ts";
import { BATCH_ROW_COUNT_MAX, SHOWN_ROW_COUNT_MAX, WRITE_BYTES_MAX } from "../limits.ts";
import { checkStoredName } from "../names.ts";
import { isHidden, type Hidden } from "../parents/hidden-rows.ts";
import { assertNotHidden, withHiddenOf } from "../parents/stored-relations.ts";
import type { Json } from "../query.ts";
import { contentsOf } from "../write/contents.ts";
import { firstWrite, isUnwritten } from "../write/first-write.ts";
import { RowDraft } from "../write/row-draft.ts";
import { assertAllowed, checkSize, opOf, rowBytes, type Context } from "../write/submit.ts";
import { addRevived, loadedRow } from "./loaded-row.ts";
import { freshId, parseRowInput, storedId, type RowInput } from "./row-input.ts";
import { NO_VERSION, versionOf } from "./row-version.ts";
import { TableEditor } from "./table-editor.ts";

/** Parsing pauses after this many rows, so that the node can answer others. */
const PARSED_ROWS_PER_TURN = 4 * BATCH_ROW_COUNT_MAX;

/** `unset` has the fields to remove, from the row's `$unset`. `version` is its `$version`. */
type ParsedRow = RowInput & { readonly unset: readonly string[]; readonly version: Json | undefined };
/** Its `id` is the one under which it is stored. */
type NamedRow = ParsedRow & { readonly id: string };

interface Task {
  readonly table: string;
  readonly editor: TableEditor;
  readonly rows: readonly NamedRow[];
  /** How many of the inserted rows, and of the updated ones, the reply describes. */
  readonly shownCount: number;
}

interface Batch {
  /** Leaves out the rows that are unchanged. */
  readonly writes: RowWrite[];
  readonly counts: LoadReply;
  /** The rows that have changed since the caller has read them. */
  readonly skippedIds: string[];
}

export async function load(context: Context, request: LoadRequest): Promise<LoadReply> {
  // With `new`, opening the editor does not check the table. An invalid name would then be noticed only at the first
  // row, and reported as that row's fault.
  checkStoredName(request.table);
  const rows = await parseRows(context, request);
  const editor = await TableEditor.open(context.read, request, rows);
  const shownCount = Math.min(request.show, SHOWN_ROW_COUNT_MAX);
  const loader = new Loader(context, { table: request.table, editor, rows, shownCount });

  const checked = await loader.run("check");
  return request.dryRun ? checked : await loader.run("write");
}

async function parseRows(context: Context, { table, rows: jsons }: LoadRequest): Promise<NamedRow[]> {
  const rows: ParsedRow[] = [];
  const freshIds: string[] = [];
  const indexById = new Map<string, number>();
  for (const [index, json] of jsons.entries()) {
    const row = withRowNumber(index, () => {
      const parsed = withDirections(parseRowInput(json));
      if (parsed.id === undefined) return parsed;
      // Each row is planned against the store alone, and a write may name a row only once. So ids must not repeat.
      // One with the author's prefix and one without it are the same.
      const id = storedId(context, table, parsed.id);
      const earlierIndex = indexById.get(id);
      if (earlierIndex === undefined) return { ...parsed, id };
      throw new LatticeError("invalid-argument", `it has the same id as row ${earlierIndex + 1}`);
    });
    if (row.id === undefined) freshIds.push(storedId(context, table, freshId()));
    else indexById.set(row.id, index);
    rows.push(row);
    if (rows.length % PARSED_ROWS_PER_TURN === 0) await context.pause?.();
  }

  // Ids from the same millisecond are in random order. They are handed out lowest first, so that the rows keep their
  // order.
  freshIds.sort().reverse();
  return rows.map((row) => ({ ...row, id: row.id ?? freshIds.pop()! }));
}

function withDirections({
  values: { $unset: unset = [], $version: version, ...values },
  ...input
}: RowInput): ParsedRow {
  if (Array.isArray(unset) && unset.every((name) => typeof name === "string"))
    return { ...input, values, unset, version };
  throw new LatticeError("invalid-argument", '$unset must be an array of fields, such as ["title"]');
}

class Loader {
  readonly #context: Context;
  readonly #table: string;
  readonly #editor: TableEditor;
  readonly #rows: readonly NamedRow[];
  readonly #shownCount: number;

  constructor(context: Context, { table, editor, rows, shownCount }: Task) {
    this.#context = context;
    this.#table = table;
    this.#editor = editor;
    this.#rows = rows;
    this.#shownCount = shownCount;
  }

  /** Makes one pass over all rows. */
  async run(pass: "check" | "write"): Promise<LoadReply> {
    const total: LoadReply = { inserted: 0, updated: 0, unchanged: 0 };
    const shown: LoadedRows = { inserted: [], updated: [] };
    const skipped: string[] = [];
    let doneCount = 0;
    const runBatch = async (hidden: Hidden): Promise<Batch> => {
      const batch = this.#planBatch(doneCount, shown, hidden);
      if (pass === "write" && batch.writes.length > 0) await this.#context.submit(opOf(batch.writes));
      return batch;
    };
    while (doneCount < this.#rows.length) {
      try {
        const { counts, skippedIds } = await withHiddenOf(this.#context, { table: this.#table }, runBatch);
        skipped.push(...skippedIds);
        total.inserted += counts.inserted;
        total.updated += counts.updated;
        total.unchanged += counts.unchanged;
        // The pause can fail too, and the batch is written by then.
        doneCount = total.inserted + total.updated + total.unchanged;
        await this.#context.pause?.();
      } catch (error) {
        const isPartlyLoaded = pass === "write" && doneCount > 0;
        throw isPartlyLoaded && error instanceof LatticeError ? stoppedError(doneCount, error) : error;
      }
    }
    if (skipped.length > 0) total.skipped = { ids: skipped };
    return this.#shownCount > 0 ? { ...total, shown } : total;
  }

  /**
   * Plans as many rows as fit into one write. That is at least one, because `#planRow` refuses a larger row. It adds the
   * first rows to `shown`.
   */
  #planBatch(start: number, shown: LoadedRows, hidden: Hidden): Batch {
    const writes: RowWrite[] = [];
    const counts: LoadReply = { inserted: 0, updated: 0, unchanged: 0 };
    const skippedIds: string[] = [];
    const end = Math.min(this.#rows.length, start + BATCH_ROW_COUNT_MAX);
    let bytes = 0;
    for (let index = start; index < end; index++) {
      const write = withRowNumber(index, () => this.#planRow(index, hidden));
      if (write === "skipped") skippedIds.push(this.#rows[index]!.id);
      if (write === undefined || write === "skipped") {
        counts.unchanged += 1;
        continue;
      }
      bytes += rowBytes(write);
      // This row is not counted, so the next batch begins with it.
      if (bytes > WRITE_BYTES_MAX) break;

      writes.push(write);
      // Only an insertion has a `birth`, which records when the row was created.
      const kind = write.birth === undefined ? "updated" : "inserted";
      counts[kind] += 1;
      if (kind === "inserted" && this.#shownCount > 0)
        addRevived(
          shown,
          { read: this.#context.read, write, values: this.#rows[index]!.values },
          this.#shownCount,
        );
      if (shown[kind].length < this.#shownCount)
        shown[kind].push(loadedRow(this.#context.read, write, this.#rows[index]!.values));
    }
    return { writes, counts, skippedIds };
  }

  /** Returns undefined if the row has these values already. */
  #planRow(index: number, hidden: Hidden): RowWrite | "skipped" | undefined {
    const row = this.#rows[index]!;
    const write = this.#planFirstWrite(row) ?? this.#planWithDraft(row, hidden);
    if (write === undefined || write === "skipped") return write;
    // These checks are made for each row, so that the first pass finds a row that is too large or that the table's
    // write rule forbids.
    checkSize([write]);
    assertAllowed(this.#context, write);
    return write;
  }

  /** Returns undefined if the row needs a draft. */
  #planFirstWrite(row: NamedRow): RowWrite | undefined {
    const { id, createdMs, unset, version = NO_VERSION } = row;
    const table = this.#table;
    if (unset.length > 0 || version !== NO_VERSION) return undefined;
    if (!isUnwritten(this.#context.read, { table, id })) return undefined;
    const cells = this.#editor.firstCells(row);
    return cells && firstWrite({ table, id, createdMs, cells });
  }

  #planWithDraft(
    { id, createdMs, version, ...given }: NamedRow,
    hidden: Hidden,
  ): RowWrite | "skipped" | undefined {
    const draft = new RowDraft(this.#context.read, { table: this.#table, id });
    if (isHidden(hidden, draft.stored)) assertNotHidden(this.#context, draft.stored);
    if (!draft.exists) draft.insert(createdMs);
    this.#editor.edit(draft, { ...given, values: withoutShownVersions(draft, given) });

    const write = draft.write();
    if (write === undefined) return undefined;
    if (version !== undefined && version !== versionOf(this.#context.read, draft.stored)) return "skipped";
    return write;
  }
}

/** Writing the shown version of a conflict would drop the others, which a revert cannot bring back. */
function withoutShownVersions(
  { stored }: RowDraft,
  { values, forms }: Pick<RowInput, "values" | "forms">,
): JsonObject {
  const isShownVersion = (field: string): boolean =>
    stored.fields.get(field)?.register.conflicted === true &&
    (forms.get(field) ?? "value") === "value" &&
    !stored.sets.has(field) &&
    contentsOf({ values }).get(field) === stored.fields.get(field)!.content;
  if (!stored.exists) return values;
  return Object.fromEntries(Object.entries(values).filter(([field]) => !isShownVersion(field)));
}
