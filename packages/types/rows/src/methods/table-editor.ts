/** Gives rows the fields that people type. The other rows of the table tell which fields are sets and rich texts. */
import { LatticeError } from "@lattice/model";
import type { StateReader } from "@lattice/store";
import { PART_BYTES_MAX } from "@lattice/yjs/internal";
import type { Json } from "../query.ts";
import { kindsOf } from "../state/catalog.ts";
import { isValue, kindOf, REMOVED } from "../state/content.ts";
import { StoredRow } from "../state/stored-row.ts";
import { documentName, documentsOf, generationOf, hasTexts } from "../text/document-name.ts";
import { loadEditing, type Editing } from "../text/load-editing.ts";
import { contentsOf, elementOf, type GivenFields } from "../write/contents.ts";
import type { RowDraft } from "../write/row-draft.ts";
import { assertField, assertKind, assertTable } from "./known-names.ts";

/** How a value is kept: as it is, as a set, or as a rich text in one of its two forms. */
export const FORMS = ["value", "set", "text", "blocks"] as const;

export type Form = (typeof FORMS)[number];

interface Formed {
  /** For other fields, the table decides. */
  readonly forms: ReadonlyMap<string, Form>;
}

interface Target {
  readonly table: string;
  /** Whether the table and its fields may be new. */
  readonly new: boolean;
}

export class TableEditor {
  readonly #read: StateReader;
  readonly #target: Target;
  readonly #editing: typeof Editing | undefined;
  readonly #kinds = new Map<string, ReadonlyMap<string, number>>();

  static async open(read: StateReader, target: Target, records: readonly Formed[]): Promise<TableEditor> {
    if (!target.new) assertTable(read, target.table, { mayCreate: true });
    const needsYjs = hasTexts(read) || records.some(({ forms }) => [...forms.values()].some(isText));
    return new TableEditor(read, target, needsYjs ? await loadEditing() : undefined);
  }

  private constructor(read: StateReader, target: Target, editing: typeof Editing | undefined) {
    this.#read = read;
    this.#target = target;
    this.#editing = editing;
  }

  edit(draft: RowDraft, given: GivenFields & Formed): void {
    for (const [field, content] of contentsOf(given)) {
      const kinds = this.#kindsOf(field);
      const value = isValue(content) ? given.values[field] : undefined;
      const isFree = draft.content(field) === REMOVED;
      const form = given.forms.get(field);
      const isSet = form === undefined ? kinds.has("set") : form === "set";
      const isRich = form === undefined ? kinds.has("text") && isFree : isText(form);
      if (Array.isArray(value) && isSet) {
        this.#assertKind(field, "set", kinds);
        replaceElements(draft, field, value);
      } else if (isRich && (typeof value === "string" || content === REMOVED)) {
        this.#assertKind(field, "text", kinds);
        this.#replaceText(draft, field, { text: (value as string | undefined) ?? "", form });
      } else {
        if (value !== undefined && value !== null && form !== "value")
          assertFits(field, form === undefined ? kinds : new Map([[isText(form) ? "text" : form, 1]]));
        if (content !== REMOVED) this.#assertKind(field, value === undefined ? "file" : kindOf(value), kinds);
        draft.set(field, content);
      }
    }
  }

  #assertKind(field: string, kind: string, kinds: ReadonlyMap<string, number>): void {
    if (!this.#target.new) assertKind(field, kind, { kinds: [...kinds.keys()], mayCreate: true });
  }

  #kindsOf(field: string): ReadonlyMap<string, number> {
    const { table, new: isNew } = this.#target;
    if (!this.#kinds.has(field)) {
      if (!isNew) assertField(this.#read, table, { field, mayCreate: true });
      this.#kinds.set(field, kindsOf(this.#read, table, field));
    }
    return this.#kinds.get(field)!;
  }

  #replaceText(
    draft: RowDraft,
    field: string,
    { text, form }: { text: string; form: Form | undefined },
  ): void {
    if (this.#editing === undefined)
      throw new LatticeError("conflict", `"${field}" has just become a rich text: try again`);
    const { table, id } = draft.stored;
    const { generation } = draft;
    const sample = Iterator.from(documentsOf(this.#read, table, field)).find((each) => {
      const row = new StoredRow(this.#read, generationOf(each));
      return row.exists && row.generation === generationOf(each).generation;
    });
    const name = documentName({ table, id, generation }, field);
    const update = this.#editing.plainTextUpdate(this.#read, {
      name,
      text,
      sample,
      hasBlocks: form && form === "blocks",
    });
    draft.set(field, REMOVED);
    if (update === undefined) return;
    if (update.length > PART_BYTES_MAX)
      throw new LatticeError(
        "too-large",
        `the text of "${field}" is too large to write at once: use an editor`,
      );
    draft.addText({ field, generation, update });
  }
}

function isText(form: Form): boolean {
  return form === "text" || form === "blocks";
}

function replaceElements(draft: RowDraft, field: string, values: readonly Json[]): void {
  const elements = values.map((value) => elementOf(field, value));
  draft.set(field, REMOVED);
  for (const element of elements) draft.add(field, element);
}

/** A plain value would hide the set or the text from the app. */
function assertFits(field: string, kinds: ReadonlyMap<string, number>): void {
  if (kinds.size > 1) return;
  if (kinds.has("set"))
    throw new LatticeError("invalid-argument", `"${field}" is a set: give an array, such as ["a","b"]`);
  if (kinds.has("text"))
    throw new LatticeError("invalid-argument", `"${field}" is a rich text: give a text in quotes`);
}
