/**
 * The methods with which people change one row, through the command or a node's page: `Insert`, `Update`, `Attach`,
 * `Delete` and `Restore`. Apps use `Write` instead.
 *
 * People mistype names, and a node knows no schema. So these methods accept only the tables and fields that rows
 * already have, unless the request has `new`. Each edits a *draft* of its row in memory, and submits the difference as
 * one write.
 *
 * They follow the stored relations, as the app does: a delete hides the rows below it, and a hidden row counts as deleted.
 */
import { LatticeError } from "@lattice/model";
import { Change, Change_Kind } from "../gen/lattice/rows/v1/rows.ts";
import type * as v1 from "../gen/lattice/rows/v1/rows.ts";
import { assertNotHidden, hidingParentOf, relationsFor, withHiddenOf } from "../parents/stored-relations.ts";
import type { RowName } from "../state/keys.ts";
import { contentsOf } from "../write/contents.ts";
import { erasedError, isErased } from "../write/erased.ts";
import { RowDraft } from "../write/row-draft.ts";
import { submitDrafts, type Context } from "../write/submit.ts";
import { whenLinked } from "../write/when-linked.ts";
import { draftsOf } from "../write/write.ts";
import { assertKnownTable, assertTable } from "./known-names.ts";
import { freshId, parseRowInput, storedId, type RowInput } from "./row-input.ts";
import { versionOf } from "./row-version.ts";
import { TableEditor } from "./table-editor.ts";

export async function insert(context: Context, request: v1.InsertRequest): Promise<v1.InsertReply> {
  const { table, files } = request;
  const input = parseRowInput(request.fields);
  // The id can be in the request, in the fields, or in neither. A request without one has the empty text.
  const givenId = request.id || (input.id ?? freshId());
  assertSameId(input, givenId);
  // In a table with the write rule `author`, an id must name the person who owns the row. This adds this node's person
  // to an id that names nobody.
  const id = storedId(context, table, givenId);

  // Opening the editor checks that the table is known, unless the request has `new`.
  const editor = await TableEditor.open(context.read, request, [input]);
  await changeRow(context, { table, id }, (draft) => {
    draft.insert(input.createdMs);
    editor.edit(draft, { ...input, files });
  });
  return { id };
}

export async function update(context: Context, request: v1.UpdateRequest): Promise<v1.UpdateReply> {
  const { files, unset } = request;
  const input = parseRowInput(request.fields);
  assertSameId(input, request.id);
  // An update cannot create a table, so `new` does not skip this check.
  assertTable(context.read, request.table);
  if (Object.keys(input.values).length + files.length + unset.length === 0)
    throw new LatticeError("invalid-argument", "nothing to change: name a field and its value");

  const editor = await TableEditor.open(context.read, request, [input]);
  return await changeRow(context, request, (draft) => {
    draft.assertExists();
    editor.edit(draft, { ...input, files, unset });
  });
}

/** An update of one field with a file. A media type in the request wins over that of the file. */
export async function attach(context: Context, request: v1.AttachRequest): Promise<v1.AttachReply> {
  const { field, file, type } = request;
  if (file === undefined) throw new LatticeError("invalid-argument", "the file is missing");
  const files = [{ ...file, field, type: type || file.type }];
  return await update(context, { ...request, fields: "", unset: [], files });
}

/**
 * The method `Delete`. Deleting a row again only hides its orphans, but one that was never written is an error. A hidden
 * row stays as it is, so that it returns with its parent.
 */
export async function remove(context: Context, request: v1.DeleteRequest): Promise<v1.DeleteReply> {
  assertKnownTable(context.read, request.table);
  const { table, id, ifVersion } = request;
  const deletion = (): v1.WriteRequest => ({
    changes: [Change.create({ kind: Change_Kind.DELETE, table, id })],
    relations: [...relationsFor(context, { table })],
  });
  const plan = (): RowDraft[] => {
    const draft = new RowDraft(context.read, { table, id });
    if (!draft.isDeleted) draft.assertExists();
    // A caller with a version means the row that it has read, and not the orphans of somebody else's delete.
    const isGone = draft.exists
      ? hidingParentOf(context, draft.stored) !== undefined
      : ifVersion !== undefined;
    if (isGone) return [];
    if (ifVersion !== undefined && ifVersion !== versionOf(context.read, draft.stored))
      throw new LatticeError("conflict", `${draft.label} has changed, and is not deleted: read it again`);
    return draftsOf(context, deletion());
  };
  await withHiddenOf(context, { table }, () =>
    whenLinked(context, deletion(), () => submitDrafts(context, plan)),
  );
  return {};
}

/**
 * A deleted row keeps its values until an erasure, so it comes back whole. `unset` leaves out fields. That is for a
 * file whose content is lost, which would make the restore fail.
 */
export async function restore(context: Context, request: v1.RestoreRequest): Promise<v1.RestoreReply> {
  assertKnownTable(context.read, request.table);
  return await changeRow(context, request, (draft) => {
    if (draft.exists) throw new LatticeError("failed-precondition", `${draft.label} is not deleted`);
    if (isErased(context, draft)) throw erasedError(draft);
    draft.restore();
    // Restoring a row that was never written does nothing, so this reports it.
    draft.assertExists();
    for (const [field, removal] of contentsOf({ values: {}, unset: request.unset }))
      draft.set(field, removal);
  });
}

/**
 * If the node first has to fetch a file, others may write meanwhile, so `edit` then runs again on a new draft. Returns
 * the empty reply.
 */
async function changeRow(context: Context, name: RowName, edit: (draft: RowDraft) => void): Promise<object> {
  const plan = (): RowDraft[] => {
    const draft = new RowDraft(context.read, name);
    assertNotHidden(context, name);
    edit(draft);
    return [draft];
  };
  await withHiddenOf(context, { table: name.table }, () => submitDrafts(context, plan));
  return {};
}

function assertSameId(input: RowInput, id: string): void {
  if (input.id !== undefined && input.id !== id)
    throw new LatticeError("invalid-argument", "the fields have another id than the row: leave it out");
}
