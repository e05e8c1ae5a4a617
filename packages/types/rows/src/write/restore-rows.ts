/**
 * Gives rows the values that they had in an earlier state, for `store restore`. It does not rewrite history: it
 * compares each row in the `past` with the row now, and submits the differences as new writes. Users name a row as
 * TABLE/ID, its *subject*.
 *
 * A field that had a conflict then gets the value that was shown. A rich text gets its earlier content by an edit. A
 * row whose file is neither on this node nor with a member that is online is left as it is, and reported.
 */
import { compareBytes, LatticeError, utf8 } from "@lattice/model";
import type { RestoredItem, RestoreTask, StateRange, StateReader } from "@lattice/store";
import { PART_BYTES_MAX } from "@lattice/yjs/internal";
import type { RowWrite } from "../gen/lattice/rows/v1/rows.ts";
import { BATCH_ROW_COUNT_MAX, WRITE_BYTES_MAX } from "../limits.ts";
import { isCircleTable } from "../names.ts";
import { RELATIONS_TABLE } from "../parents/relation-rows.ts";
import { shownName, splitName } from "../rules.ts";
import { isFile, REMOVED } from "../state/content.ts";
import { rangeUnder, recordKey, rowKey, rowNameOf, SEEN_FIELD, type RowName } from "../state/keys.ts";
import { scanBatch } from "../state/scan.ts";
import { StoredRow, versionsOf } from "../state/stored-row.ts";
import { documentName, hasTexts, textFieldsOf } from "../text/document-name.ts";
import { loadEditing, type Editing } from "../text/load-editing.ts";
import { decodeUtf8 } from "../utf8.ts";
import { LeftHidden } from "./left-hidden.ts";
import type { Outcome, PastSealer } from "./past-sealer.ts";
import { RowDraft } from "./row-draft.ts";
import { assertAllowed, opOf, rowBytes, type Context } from "./submit.ts";

export interface Task extends Omit<RestoreTask, "prefix"> {
  readonly context: Context;
  /** The code that needs Yjs. Undefined if neither state has rich texts. */
  readonly editing: typeof Editing | undefined;
  /** Only in a store with circles. */
  readonly sealer: PastSealer | undefined;
}

export interface Plan extends Outcome {
  /** Today's row with the wanted changes. Its write has only the difference. */
  readonly draft: RowDraft;
}

/** A rich text of a row, now and in the past. */
interface TextOfRow {
  readonly draft: RowDraft;
  readonly earlier: StoredRow;
  readonly field: string;
}

/**
 * Passes over all rows of both states in short steps, and yields a report after each. The caller pauses at each report,
 * so there is one even if no row of the step has the task's prefix.
 */
export async function* restoreRows(
  context: Context,
  given: RestoreTask,
  sealer?: PastSealer,
): AsyncIterable<RestoredItem[]> {
  const editing = hasTexts(context.read) || hasTexts(given.past) ? await loadEditing() : undefined;
  const task = { ...given, context, editing, sealer };
  const leftHidden = new LeftHidden(context, task.past, (name) => hasPrefix(name, task.prefix));
  // Without a prefix, the restore covers every parent.
  const plan = (name: RowName): Plan =>
    task.prefix.length === 0 ? planRestore(name, task) : leftHidden.checked(planRestore(name, task));

  let range: StateRange | undefined = {};
  while (range !== undefined) {
    const { names, rest } = nextRowsOf([task.past, context.read], range);
    let remaining = names.filter((name) => hasPrefix(name, task.prefix));
    do {
      const some = remaining.slice(0, BATCH_ROW_COUNT_MAX);
      const { items, doneCount } = await restoreSome(some, task, plan);
      remaining = remaining.slice(doneCount);
      yield items;
    } while (remaining.length > 0);
    range = rest;
  }
}

/** Carries out the plans for as many of the first rows as fit into one write, and at least one. */
export async function restoreSome<Name extends RowName>(
  names: readonly Name[],
  task: Task,
  plan: (name: Name) => Plan,
): Promise<{ items: RestoredItem[]; doneCount: number }> {
  const { context, dryRun, sealer } = task;

  // History keeps only the reference to a file, so its content may be gone. `holdFile` gets the content onto this node.
  // A dry run calls it too, because it must report the same as a real run. `holdFile` is absent on a node that keeps no
  // files, and the file then counts as missing. The filter is for speed: rows without files are planned only once.
  const lackingFile = new Set<RowName>();
  for (const name of names.filter((each) => hasFiles(task.past, each))) {
    for (const file of plan(name).draft.newFiles()) {
      const isHeld = await context.holdFile?.(file);
      if (isHeld !== true) lackingFile.add(name);
    }
  }

  for (let keying; (keying = sealer?.whenReady(names, plan));) await keying;

  // Others may have written during the transfer of a file, so the plans that count are made only now.
  const items: RestoredItem[] = [];
  const rows: RowWrite[] = [];
  let doneCount = 0;
  let bytes = 0;
  for (const name of names) {
    const planned = lackingFile.has(name) ? missingFile(name) : plan(name);
    const { item, write } = sealer?.seal(planned) ?? planned;
    if (write !== undefined) {
      bytes += rowBytes(write);
      if (bytes > WRITE_BYTES_MAX && rows.length > 0) break;
      // This throws if the table's write rule forbids the write, also in a dry run.
      assertAllowed(context, write, "; or restore only your own rows, with the prefix TABLE/ID");
      rows.push(write);
    }
    if (item !== undefined) items.push(item);
    doneCount += 1;
  }

  if (!dryRun && rows.length > 0) await context.submit(opOf(rows));
  return { items, doneCount };
}

function missingFile(name: RowName): Outcome {
  return { item: { subject: subjectOf(name), action: "missing-file" }, write: undefined };
}

/** Compares one row in both states. */
export function planRestore(name: RowName, task: Task): Plan {
  const earlier = new StoredRow(task.past, name);
  const draft = new RowDraft(task.context.read, name);
  if (earlier.exists) {
    restoreExistence(draft, earlier);
    restoreFields(draft, earlier, task);
    restoreTexts(draft, earlier, task);
  } else restoreDeletion(draft, earlier);

  const write = draft.write();
  if (!earlier.exists && !draft.stored.exists) return { item: undefined, draft, write };
  const action = write === undefined ? "unchanged" : actionOf(earlier, draft.stored);
  const hadConflict = earlier.exists && earlier.fields.values().some(({ register }) => register.conflicted);
  return { item: { subject: subjectOf(name), action, hadConflict }, draft, write };
}

function actionOf(earlier: StoredRow, now: StoredRow): RestoredItem["action"] {
  if (!earlier.exists) return "deleted";
  return now.exists ? "changed" : "added";
}

/** The marks of the earlier deletion hide the rows below it again. */
function restoreDeletion(draft: RowDraft, earlier: StoredRow): void {
  if (!draft.exists) return;
  draft.delete();
  for (const mark of earlier.sets.get(SEEN_FIELD) ?? []) draft.add(SEEN_FIELD, mark);
}

/**
 * Makes the row exist. Another row may have taken the id since, which shows in its time of creation. Only an insertion
 * sets that time, so such a row is deleted and inserted again. Neither `restore` nor `delete` needs a test first: each
 * does nothing if the row is already in that state.
 */
function restoreExistence(draft: RowDraft, earlier: StoredRow): void {
  const { stored } = draft;
  const isSameRow = stored.existence !== undefined && stored.createdMs === earlier.createdMs;
  if (isSameRow) return draft.restore();
  draft.delete();
  draft.insert(earlier.createdMs);
}

/**
 * Setting a field also ends its conflict, even if it shows the right value. That is wanted, unless the field had the
 * very same conflict in the past. Such a field is left alone, because it has not changed.
 */
function restoreFields(draft: RowDraft, earlier: StoredRow, { past, context }: Task): void {
  const { stored } = draft;
  const versionsIn = (read: StateReader, field: string): string =>
    JSON.stringify(versionsOf(read, stored, field).map(({ content }) => content));
  const fieldsOfBoth = [earlier, stored].flatMap(({ fields, sets }) => [...fields.keys(), ...sets.keys()]);

  for (const field of new Set(fieldsOfBoth)) {
    const earlierElements = earlier.sets.get(field);
    const earlierField = earlier.fields.get(field);
    // A set hides a value of the same name, so that value is not restored.
    const content = earlierElements === undefined ? (earlierField?.content ?? REMOVED) : REMOVED;
    // `versionsIn` reads the stored field, which is not always what the draft shows: the draft may have replaced the
    // row, or a set may hide the field. The second and third clauses exclude those two cases.
    const hasSameConflict =
      earlierField?.register.conflicted === true &&
      draft.content(field) === content &&
      draft.elements(field).size === 0 &&
      versionsIn(past, field) === versionsIn(context.read, field);

    // `set` also empties a set. The draft writes only differences, so the elements that are added again cost nothing.
    if (!hasSameConflict) draft.set(field, content);
    for (const element of earlierElements ?? []) draft.add(field, element);
  }
}

/**
 * Each insertion over a deleted row starts a new *generation* with its own rich texts.
 * So the two documents may differ in name.
 */
function restoreTexts(draft: RowDraft, earlier: StoredRow, task: Task): void {
  const now = { table: earlier.table, id: earlier.id, generation: draft.generation };
  const fields = new Set([...textFieldsOf(task.past, earlier), ...textFieldsOf(task.context.read, now)]);
  for (const field of fields) restoreText({ draft, earlier, field }, task);
}

export function restoreText(text: TextOfRow, task: Task): void {
  const { draft, field } = text;
  const update = textUpdateOf(text, task);
  // Only a forger gives a circle's row a rich text.
  if (update === undefined || isCircleTable(draft.stored.table)) return;
  // A larger update would need several ops, and a row is restored in one.
  if (update.length > PART_BYTES_MAX)
    throw new LatticeError(
      "too-large",
      `the text "${field}" of ${draft.label} is too large to restore: use an editor`,
    );
  draft.addText({ field, generation: draft.generation, update });
}

/** Returns the edit that gives a rich text its earlier content, or undefined if it has that. */
export function textUpdateOf({ draft, earlier, field }: TextOfRow, task: Task): Uint8Array | undefined {
  const now = { table: earlier.table, id: earlier.id, generation: draft.generation };
  // `editing` is undefined here only if the store's first rich text was written during the restore.
  // That text then stays.
  return task.editing?.restoringUpdate(
    { read: task.context.read, name: documentName(now, field) },
    { read: task.past, name: documentName(earlier, field) },
  );
}

/** Returns the next rows that any of the states has, in the order of their keys, and the range that follows them. */
function nextRowsOf(
  states: readonly StateReader[],
  range: StateRange,
): { names: RowName[]; rest: StateRange | undefined } {
  const batches = states.map((read) => scanBatch(read, range));
  // The batches end at different keys, and only the rows up to the lowest are known from all states. The later ones
  // wait for the next step. `end` is undefined if all states are read to their end.
  const [end] = batches.flatMap(({ rest }) => rest?.gt ?? []).sort(compareBytes);

  const nameByKey = new Map<string, RowName>();
  // The stored relations describe today's app, so they do not go back with the rows.
  for (const { rows } of batches)
    for (const { table, id } of rows)
      if (table !== RELATIONS_TABLE) nameByKey.set(rowKey({ table, id }), { table, id });
  const names = Array.from(nameByKey.values(), (name) => ({ name, key: recordKey(name) }))
    .filter(({ key }) => end === undefined || compareBytes(key, end) <= 0)
    .sort((a, b) => compareBytes(a.key, b.key))
    .map(({ name }) => name);
  if (end === undefined) return { names, rest: undefined };

  // A row can have several keys, and each state may have it under a different one. So the next step starts after all
  // keys of the last row, and does not find that row again.
  const lastRow = rowNameOf(decodeUtf8(end));
  return { names, rest: { gte: rangeUnder(rowKey(lastRow)).lt } };
}

function hasFiles(read: StateReader, name: RowName): boolean {
  return new StoredRow(read, name).fields.values().some(({ content }) => isFile(content));
}

export function subjectOf({ table, id }: RowName): Uint8Array {
  return utf8(`${shownName(table)}/${id}`);
}

/**
 * The command shows a table with a write rule as `costs@author`, but an app calls it `costs`. A prefix may use either.
 */
function hasPrefix(name: RowName, prefix: Uint8Array): boolean {
  const withoutRule = { ...name, table: splitName(name.table).name };
  return [name, withoutRule].some(
    (each) => compareBytes(subjectOf(each).subarray(0, prefix.length), prefix) === 0,
  );
}
