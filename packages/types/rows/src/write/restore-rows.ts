/**
 * Gives rows the values of an earlier state again, for `store restore`. A subject is TABLE/ID.
 *
 * A field that had a conflict then gets the value that was shown. A rich text gets its earlier content by an edit.
 */
import { compareBytes, LatticeError, utf8 } from "@lattice/model";
import type { RestoredItem, RestoreTask, StateRange, StateReader } from "@lattice/store";
import { PART_BYTES_MAX } from "@lattice/yjs/internal";
import type { RowWrite } from "../gen/lattice/rows/v1/rows.ts";
import { BATCH_ROW_COUNT_MAX, WRITE_BYTES_MAX } from "../limits.ts";
import { shownName, splitName } from "../rules.ts";
import { isFile, REMOVED } from "../state/content.ts";
import { rangeUnder, rowKey, rowNameOf, type RowName } from "../state/keys.ts";
import { scanBatch } from "../state/scan.ts";
import { StoredRow, versionsOf } from "../state/stored-row.ts";
import { documentName, hasTexts, textFieldsOf } from "../text/document-name.ts";
import { loadEditing, type Editing } from "../text/load-editing.ts";
import { RowDraft } from "./row-draft.ts";
import { assertAllowed, opOf, rowBytes, type Context } from "./submit.ts";
import { decodeUtf8 } from "../utf8.ts";

interface Task extends RestoreTask {
  readonly context: Context;
  readonly editing: typeof Editing | undefined;
}

interface Planned {
  readonly item: RestoredItem | undefined;
  readonly draft: RowDraft;
  readonly write: RowWrite | undefined;
}

export async function* restoreRows(context: Context, given: RestoreTask): AsyncIterable<RestoredItem[]> {
  const editing = hasTexts(context.read) || hasTexts(given.past) ? await loadEditing() : undefined;
  const task = { ...given, context, editing };
  for (let range: StateRange | undefined = {}; range !== undefined;) {
    const { names, rest } = rowsOfBoth([task.past, context.read], range);
    let left = names.filter((name) => isMeant(name, task.prefix));
    do {
      const { items, count } = await restoreSome(left.slice(0, BATCH_ROW_COUNT_MAX), task);
      left = left.slice(count);
      yield items;
    } while (left.length > 0);
    range = rest;
  }
}

/** Restores as many rows as fit into one write. */
async function restoreSome(
  names: readonly RowName[],
  task: Task,
): Promise<{ items: RestoredItem[]; count: number }> {
  const { context, dryRun } = task;
  const lacking = new Set<RowName>();
  // History keeps only the reference to a file, so its content may be gone.
  for (const name of names.filter((each) => hasFiles(task.past, each)))
    for (const file of plan(name, task).draft.newFiles())
      if ((await context.holdFile?.(file)) !== true) lacking.add(name);
  // Others may have written during the transfer of a file, so the rows are read only now.
  const items: RestoredItem[] = [];
  const rows: RowWrite[] = [];
  let count = 0;
  let bytes = 0;
  for (const name of names) {
    const { item, write } = lacking.has(name)
      ? { item: { subject: subjectOf(name), action: "missing-file" as const }, write: undefined }
      : plan(name, task);
    if (write !== undefined && (bytes += rowBytes(write)) > WRITE_BYTES_MAX && rows.length > 0) break;
    if (write !== undefined)
      assertAllowed(context, write, "; or restore only your own rows, with the prefix TABLE/ID");
    if (write !== undefined) rows.push(write);
    if (item !== undefined) items.push(item);
    count += 1;
  }
  if (!dryRun && rows.length > 0) await context.submit(opOf(rows));
  return { items, count };
}

function plan(name: RowName, task: Task): Planned {
  const earlier = new StoredRow(task.past, name);
  const draft = new RowDraft(task.context.read, name);
  const { stored } = draft;
  if (!earlier.exists) draft.delete();
  else {
    const isSameRow = stored.existence !== undefined && stored.createdMs === earlier.createdMs;
    if (isSameRow) draft.restore();
    else {
      draft.delete();
      draft.insert(earlier.createdMs);
    }
    restoreFields(draft, earlier, task);
    restoreTexts(draft, earlier, task);
  }
  const write = draft.write();
  const action = !write ? "unchanged" : !earlier.exists ? "deleted" : stored.exists ? "changed" : "added";
  const hadConflict = earlier.exists && earlier.fields.values().some(({ register }) => register.conflicted);
  const item =
    earlier.exists || stored.exists
      ? ({ subject: subjectOf(name), action, hadConflict } as const)
      : undefined;
  return { item, draft, write };
}

/** A field that has a conflict now is written even if it shows the right value, unless it had the same conflict then. */
function restoreFields(draft: RowDraft, earlier: StoredRow, { past, context }: Task): void {
  const { stored } = draft;
  const versions = (read: StateReader, field: string): string =>
    JSON.stringify(versionsOf(read, stored, field).map(({ content }) => content));
  for (const field of new Set(
    [earlier, stored].flatMap(({ fields, sets }) => [...fields.keys(), ...sets.keys()]),
  )) {
    const elements = earlier.sets.get(field);
    const before = earlier.fields.get(field);
    const content = elements === undefined ? (before?.content ?? REMOVED) : REMOVED;
    const isSameConflict =
      before?.register.conflicted === true &&
      draft.content(field) === content &&
      draft.elements(field).size === 0 &&
      versions(past, field) === versions(context.read, field);
    if (!isSameConflict) draft.set(field, content);
    for (const element of elements ?? []) draft.add(field, element);
  }
}

function restoreTexts(draft: RowDraft, earlier: StoredRow, { past, context, editing }: Task): void {
  const now = { table: earlier.table, id: earlier.id, generation: draft.generation };
  for (const field of new Set([...textFieldsOf(past, earlier), ...textFieldsOf(context.read, now)])) {
    const update = editing?.restoringUpdate(
      { read: context.read, name: documentName(now, field) },
      { read: past, name: documentName(earlier, field) },
    );
    if (update === undefined) continue;
    if (update.length > PART_BYTES_MAX)
      throw new LatticeError(
        "too-large",
        `the text "${field}" of ${draft.label} is too large to restore: use an editor`,
      );
    draft.addText({ field, generation: now.generation, update });
  }
}

/** The next rows of two states, in the order of their keys. Neither state has them all. */
function rowsOfBoth(
  states: readonly StateReader[],
  range: StateRange,
): { names: RowName[]; rest: StateRange | undefined } {
  const batches = states.map((read) => scanBatch(read, range));
  const [end] = batches.flatMap(({ rest }) => rest?.gt ?? []).sort(compareBytes);
  const all = new Map(
    batches.flatMap(({ rows }) =>
      rows.map(({ table, id }) => [rowKey({ table, id }), { table, id }] as const),
    ),
  );
  const keyed = Array.from(all, ([key, name]) => ({ ...rangeUnder(key), name }))
    .filter(({ gte }) => end === undefined || compareBytes(gte, end) <= 0)
    .sort((a, b) => compareBytes(a.gte, b.gte));
  // The states may differ in their layout, so a step must end between two rows.
  const last = end && rangeUnder(rowKey(rowNameOf(decodeUtf8(end)))).lt;
  return { names: keyed.map(({ name }) => name), rest: last && { gte: last } };
}

function hasFiles(read: StateReader, name: RowName): boolean {
  return new StoredRow(read, name).fields.values().some(({ content }) => isFile(content));
}

function subjectOf({ table, id }: RowName): Uint8Array {
  return utf8(`${shownName(table)}/${id}`);
}

/** An app calls its table by the name without the rule. */
function isMeant(name: RowName, prefix: Uint8Array): boolean {
  return [name, { ...name, table: splitName(name.table).name }].some(
    (each) => compareBytes(subjectOf(each).subarray(0, prefix.length), prefix) === 0,
  );
}
