/** The methods with which people change one row. */
import { LatticeError, systemClock, systemRandom, toHex } from "@lattice/model";
import type * as v1 from "../gen/lattice/rows/v1/rows.ts";
import { isObject, parseObject, type JsonObject } from "../json.ts";
import type { Json } from "../query.ts";
import { newRowId } from "../row-id.ts";
import { authorIn, authorsId, splitName } from "../rules.ts";
import { isTime } from "../state/check-op.ts";
import type { RowName } from "../state/keys.ts";
import { contentsOf } from "../write/contents.ts";
import { erasedError, isErased } from "../write/erased.ts";
import { RowDraft } from "../write/row-draft.ts";
import { submitDrafts, type Context } from "../write/submit.ts";
import { assertTable } from "./known-names.ts";
import { FORMS, TableEditor, type Form } from "./table-editor.ts";

export interface PlainRecord {
  /** Undefined if the row needs a new one. */
  readonly id: string | undefined;
  readonly createdMs: number | undefined;
  readonly values: JsonObject;
  readonly forms: ReadonlyMap<string, Form>;
}

export async function insert(context: Context, request: v1.InsertRequest): Promise<v1.InsertReply> {
  const { table, files } = request;
  const record = recordOf(request.fields);
  const given = request.id || (record.id ?? freshId());
  assertSameId(record, given);
  const id = idIn(context, table, given);
  const editor = await TableEditor.open(context.read, request, [record]);
  await change(context, { table, id }, (draft) => {
    draft.insert(record.createdMs);
    editor.edit(draft, { ...record, files });
  });
  return { id };
}

export async function update(context: Context, request: v1.UpdateRequest): Promise<v1.UpdateReply> {
  const { files, unset } = request;
  const record = recordOf(request.fields);
  assertSameId(record, request.id);
  assertTable(context.read, request.table);
  if (Object.keys(record.values).length + files.length + unset.length === 0)
    throw new LatticeError("invalid-argument", "nothing to change: name a field and its value");
  const editor = await TableEditor.open(context.read, request, [record]);
  return await change(context, request, (draft) => {
    draft.assertExists();
    editor.edit(draft, { ...record, files, unset });
  });
}

export async function attach(context: Context, request: v1.AttachRequest): Promise<v1.AttachReply> {
  const { field, file, type } = request;
  if (file === undefined) throw new LatticeError("invalid-argument", "the file is missing");
  const files = [{ ...file, field, type: type || file.type }];
  return await update(context, { ...request, fields: "", unset: [], files });
}

export async function remove(context: Context, request: v1.DeleteRequest): Promise<v1.DeleteReply> {
  assertTable(context.read, request.table);
  return await change(context, request, (draft) => {
    if (!draft.isDeleted) draft.assertExists();
    draft.delete();
  });
}

export async function restore(context: Context, request: v1.RestoreRequest): Promise<v1.RestoreReply> {
  assertTable(context.read, request.table);
  return await change(context, request, (draft) => {
    if (draft.exists) throw new LatticeError("failed-precondition", `${draft.label} is not deleted`);
    if (isErased(context, draft)) throw erasedError(draft);
    draft.restore();
    draft.assertExists();
    for (const [field, content] of contentsOf({ values: {}, unset: request.unset }))
      draft.set(field, content);
  });
}

/** Also takes a row as an export has it. Its `$updated` is ignored, because this write sets it. */
export function recordOf(json: string): PlainRecord {
  const {
    id,
    $created: created,
    $updated: _updated,
    $kinds: kinds,
    ...values
  } = parseObject(json, "the fields");
  if (id !== undefined && typeof id === "object" && id !== null)
    throw new LatticeError("invalid-argument", "the id of a row must be a text");
  const createdMs =
    typeof created === "string" && ISO_TIME.test(created) ? Date.parse(created) : (created ?? undefined);
  if (createdMs !== undefined && !(typeof createdMs === "number" && isTime(createdMs)))
    throw new LatticeError(
      "invalid-argument",
      "$created must be whole milliseconds, or a time such as 2026-01-31T12:00:00Z",
    );
  return { id: String(id ?? "") || undefined, createdMs, values, forms: formsOf(kinds ?? {}) };
}

function formsOf(kinds: Json): ReadonlyMap<string, Form> {
  if (isObject(kinds) && Object.values(kinds).every((kind) => FORMS.includes(kind as Form)))
    return new Map(Object.entries(kinds) as [string, Form][]);
  throw new LatticeError(
    "invalid-argument",
    `$kinds must be an object such as {"labels":"set"}, whose values are one of: ${FORMS.join(", ")}`,
  );
}

const ISO_TIME = /^[+-]?\d{4,6}-\d\d-\d\d/;

export function freshId(): string {
  return newRowId(systemClock.now(), systemRandom.bytes(16));
}

/** Under the rule `author`, an id that names nobody becomes one of this node's person. */
export function idIn({ author, person = author }: Context, table: string, id: string): string {
  return splitName(table).rule === "author" && authorIn(id) === undefined ? authorsId(toHex(person), id) : id;
}

async function change(context: Context, name: RowName, edit: (draft: RowDraft) => void): Promise<object> {
  await submitDrafts(context, () => {
    const draft = new RowDraft(context.read, name);
    edit(draft);
    return [draft];
  });
  return {};
}

function assertSameId(record: PlainRecord, id: string): void {
  if (record.id !== undefined && record.id !== id)
    throw new LatticeError("invalid-argument", "the fields have another id than the row: leave it out");
}
