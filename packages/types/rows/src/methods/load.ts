/** The method `Load`, for imports. It checks all rows, and then plans each batch again just before it writes it. */
import { counted, LatticeError } from "@lattice/model";
import type { LoadReply, LoadRequest, RowWrite } from "../gen/lattice/rows/v1/rows.ts";
import { BATCH_ROW_COUNT_MAX, WRITE_BYTES_MAX } from "../limits.ts";
import { checkStoredName } from "../names.ts";
import { RowDraft } from "../write/row-draft.ts";
import { assertAllowed, checkSize, opOf, rowBytes, type Context } from "../write/submit.ts";
import { freshId, idIn, recordOf, type PlainRecord } from "./commands.ts";
import { TableEditor } from "./table-editor.ts";

type LoadedRecord = PlainRecord & { readonly unset: readonly string[] };
type NamedRecord = LoadedRecord & { readonly id: string };

interface Batch {
  readonly rows: RowWrite[];
  readonly counts: LoadReply;
}

export async function load(context: Context, request: LoadRequest): Promise<LoadReply> {
  checkStoredName(request.table);
  const records = await parse(context, request.rows);
  const editor = await TableEditor.open(context.read, request, records);
  const loader = new Loader(context, { table: request.table, editor, records });
  const checked = await loader.run(async () => await context.pause?.());
  if (request.dryRun) return checked;
  return await loader.run(async (rows) => {
    if (rows.length > 0) await context.submit(opOf(rows));
    await context.pause?.();
  });
}

/** New ids are sorted, so that the rows keep their order. */
async function parse(context: Context, rows: readonly string[]): Promise<NamedRecord[]> {
  const records: LoadedRecord[] = [];
  const fresh: string[] = [];
  const places = new Map<string, number>();
  for (const [at, json] of rows.entries()) {
    const record = numbered(at, () => {
      const parsed = withUnset(recordOf(json));
      if (parsed.id === undefined || !places.has(parsed.id)) return parsed;
      throw new LatticeError("invalid-argument", `it has the same id as row ${places.get(parsed.id)! + 1}`);
    });
    if (record.id === undefined) fresh.push(freshId());
    else places.set(record.id, at);
    if (records.push(record) % (4 * BATCH_ROW_COUNT_MAX) === 0) await context.pause?.();
  }
  fresh.sort().reverse();
  return records.map((record) => ({ ...record, id: record.id ?? fresh.pop()! }));
}

function withUnset({ values: { $unset: unset = [], ...values }, ...record }: PlainRecord): LoadedRecord {
  if (Array.isArray(unset) && unset.every((name) => typeof name === "string"))
    return { ...record, values, unset };
  throw new LatticeError("invalid-argument", '$unset must be an array of fields, such as ["title"]');
}

class Loader {
  readonly #context: Context;
  readonly #table: string;
  readonly #editor: TableEditor;
  readonly #records: readonly NamedRecord[];
  #isChecked = false;

  constructor(
    context: Context,
    { table, editor, records }: { table: string; editor: TableEditor; records: readonly NamedRecord[] },
  ) {
    this.#context = context;
    this.#table = table;
    this.#editor = editor;
    this.#records = records;
  }

  async run(take: (rows: RowWrite[]) => Promise<void>): Promise<LoadReply> {
    const total: LoadReply = { inserted: 0, updated: 0, unchanged: 0 };
    for (let done = 0; done < this.#records.length; done = total.inserted + total.updated + total.unchanged) {
      try {
        const { rows, counts } = this.#batchFrom(done);
        await take(rows);
        for (const name of ["inserted", "updated", "unchanged"] as const) total[name] += counts[name];
      } catch (error) {
        throw this.#isChecked && done > 0 && error instanceof LatticeError ? stopped(done, error) : error;
      }
    }
    this.#isChecked = true;
    return total;
  }

  #batchFrom(start: number): Batch {
    const batch: Batch = { rows: [], counts: { inserted: 0, updated: 0, unchanged: 0 } };
    let bytes = 0;
    for (let at = start; at < Math.min(this.#records.length, start + BATCH_ROW_COUNT_MAX); at++) {
      const write = numbered(at, () => this.#plan(at));
      if (write !== undefined && (bytes += rowBytes(write)) > WRITE_BYTES_MAX) break;
      batch.counts[write === undefined ? "unchanged" : write.birth === undefined ? "updated" : "inserted"] +=
        1;
      if (write !== undefined) batch.rows.push(write);
    }
    return batch;
  }

  #plan(at: number): RowWrite | undefined {
    const { id, createdMs, ...given } = this.#records[at]!;
    const draft = new RowDraft(this.#context.read, {
      table: this.#table,
      id: idIn(this.#context, this.#table, id),
    });
    if (!draft.exists) draft.insert(createdMs);
    this.#editor.edit(draft, given);
    const write = draft.write();
    if (write === undefined) return undefined;
    checkSize([write]);
    assertAllowed(this.#context, write);
    return write;
  }
}

/** Says in an error which row it is about. Its detail `row` counts from 1. */
function numbered<T>(at: number, body: () => T): T {
  try {
    return body();
  } catch (cause) {
    if (!(cause instanceof LatticeError)) throw cause;
    const details = { ...cause.details, row: String(at + 1) };
    throw new LatticeError(cause.code, `row ${at + 1}: ${cause.message}`, { cause, details });
  }
}

function stopped(count: number, cause: LatticeError): LatticeError {
  const details = { ...cause.details, count: String(count) };
  return new LatticeError(cause.code, `stopped after ${counted(count, "row")}: ${cause.message}`, {
    cause,
    details,
  });
}
