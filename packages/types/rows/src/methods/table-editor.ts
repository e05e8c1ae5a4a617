/**
 * Puts the fields that people type or import into the draft of a row, in the way that the table's app expects. A
 * *draft* is a row in memory, with the changes that a command is about to write.
 *
 * JSON does not say whether an array is meant as a set, or a text as a rich text, and a node knows no schema. So a
 * request can give the *form* of a field in `$kinds`. Otherwise the *kinds* that the field has in the other rows
 * decide, such as "string", "set", or "text" for a rich text.
 *
 * Unless the request has `new`, it also refuses tables, fields and kinds that no row has, because those are probably
 * mistyped. Each of these checks gets `mayCreate: true`, which allows nothing: it only makes the error advise the
 * option `new`.
 */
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
import { FirstCell } from "../write/first-write.ts";
import type { RowDraft } from "../write/row-draft.ts";
import { assertField, assertKind, assertTable } from "./known-names.ts";

/**
 * How a value is stored: as it is, as a set, or as a rich text. That is either one run of letters ("text"), or a list
 * of blocks such as paragraphs ("blocks").
 */
export const FORMS = ["value", "set", "text", "blocks"] as const;

export type Form = (typeof FORMS)[number];

/** The kinds that a field has, each with its number of rows. Only the kinds matter here. */
type Kinds = ReadonlyMap<string, number>;

interface WithForms {
  /** The forms that the request gives. For other fields, the table decides. */
  readonly forms: ReadonlyMap<string, Form>;
}

interface Target {
  readonly table: string;
  /** Whether the table, its fields and their kinds may be new. */
  readonly new: boolean;
}

export class TableEditor {
  readonly #read: StateReader;
  readonly #target: Target;
  /** The code that needs Yjs. Undefined if neither the store nor the request had a rich text at the start. */
  readonly #editing: typeof Editing | undefined;
  /** Each field is looked up once, so the rows that an import writes do not change how its later ones are read. */
  readonly #kindsByField = new Map<string, Kinds>();

  /** `edit` cannot wait, so this loads Yjs first if any of the rows may need it. */
  static async open(read: StateReader, target: Target, rows: readonly WithForms[]): Promise<TableEditor> {
    // Here and below, `mayCreate` does not skip the check. It only changes the words of the error.
    if (!target.new) assertTable(read, target.table, { mayCreate: true });
    const needsYjs = hasTexts(read) || rows.some(({ forms }) => [...forms.values()].some(isRichText));
    return new TableEditor(read, target, needsYjs ? await loadEditing() : undefined);
  }

  private constructor(read: StateReader, target: Target, editing: typeof Editing | undefined) {
    this.#read = read;
    this.#target = target;
    this.#editing = editing;
  }

  edit(draft: RowDraft, given: GivenFields & WithForms): void {
    // A content is the JSON of a value, a file, or `REMOVED`. Only in the first case is there a `value`.
    for (const [field, content] of contentsOf(given)) {
      const kinds = this.#kindsOf(field);
      const value = isValue(content) ? given.values[field] : undefined;
      const form = given.forms.get(field);

      // Other rows may have rich texts in this field. A row that has a plain value there still keeps that form, unless
      // the request gives another. As a rich text, the value would vanish from queries. A set has no such exception,
      // because queries still see it as an array. The content is `REMOVED` if the field has no value, even if it never
      // had one.
      const rowHasNoValue = draft.content(field) === REMOVED;
      const takesSet = form === undefined ? kinds.has("set") : form === "set";
      const takesRichText = form === undefined ? kinds.has("text") && rowHasNoValue : isRichText(form);

      if (takesSet && Array.isArray(value)) {
        this.#assertKind(field, "set", kinds);
        replaceElements(draft, field, value);
      } else if (takesRichText && (typeof value === "string" || content === REMOVED)) {
        // A rich text cannot be removed, so a removal empties it.
        this.#assertKind(field, "text", kinds);
        this.#replaceText(draft, field, { text: typeof value === "string" ? value : "", form });
      } else {
        // Any field may be null. Files and removals have no `value`.
        if (value !== undefined && value !== null) assertTakesPlainValue(field, form, kinds);
        if (content !== REMOVED) this.#assertKind(field, value === undefined ? "file" : kindOf(value), kinds);
        draft.set(field, content);
      }
    }
  }

  /** Like `edit`, for a row that was never written. Returns undefined unless all its fields take plain values. */
  firstCells(given: Pick<GivenFields, "values"> & WithForms): FirstCell[] | undefined {
    if (given.forms.size > 0) return undefined;
    const cells: FirstCell[] = [];
    for (const [field, content] of contentsOf({ values: given.values })) {
      const kinds = this.#kindsOf(field);
      if (kinds.has("set") || kinds.has("text")) return undefined;
      this.#assertKind(field, kindOf(given.values[field]!), kinds);
      cells.push(new FirstCell(field, content));
    }
    return cells;
  }

  #assertKind(field: string, kind: string, kinds: Kinds): void {
    if (!this.#target.new) assertKind(field, kind, { kinds: [...kinds.keys()], mayCreate: true });
  }

  /** Also checks that the field is known, unless the request has `new`. */
  #kindsOf(field: string): Kinds {
    const { table, new: mayBeNew } = this.#target;
    if (!this.#kindsByField.has(field)) {
      if (!mayBeNew) assertField(this.#read, table, { field, mayCreate: true });
      this.#kindsByField.set(field, kindsOf(this.#read, table, field));
    }
    return this.#kindsByField.get(field)!;
  }

  #replaceText(
    draft: RowDraft,
    field: string,
    { text, form }: { text: string; form: Form | undefined },
  ): void {
    // Somebody has written the store's first rich text since `open`.
    if (this.#editing === undefined)
      throw new LatticeError("conflict", `"${field}" has just become a rich text: try again`);

    // The generation tells the texts of a new row from those of a deleted one with the same id.
    const { table, id } = draft.stored;
    const { generation } = draft;
    const update = this.#editing.plainTextUpdate(this.#read, {
      name: documentName({ table, id, generation }, field),
      text,
      sample: this.#sampleDocument(table, field),
      hasBlocks: form === undefined ? undefined : form === "blocks",
    });
    // A value or a set of the same name would hide the text, so it is removed even if the text is right already and
    // needs no update.
    draft.set(field, REMOVED);
    if (update === undefined) return;

    // A larger update must be split over several writes, which only the methods for editors do.
    if (update.length > PART_BYTES_MAX)
      throw new LatticeError(
        "too-large",
        `the text of "${field}" is too large to write at once: use an editor`,
      );
    draft.addText({ field, generation, update });
  }

  /**
   * Finds a rich text that an existing row has in this field. It shows whether the app's editor uses letters or blocks,
   * so that a new text gets the same form.
   */
  #sampleDocument(table: string, field: string): string | undefined {
    for (const name of documentsOf(this.#read, table, field)) {
      // A document's name has the table, id and generation of the row that owns it.
      const owner = generationOf(name);
      const row = new StoredRow(this.#read, owner);
      if (row.exists && row.generation === owner.generation) return name;
    }
    return undefined;
  }
}

function isRichText(form: Form): boolean {
  return form === "text" || form === "blocks";
}

/**
 * Removing the field empties its set, which then gets the new elements. The draft writes only differences, so an
 * element that stays is not written again.
 */
function replaceElements(draft: RowDraft, field: string, values: readonly Json[]): void {
  const elements = values.map((value) => elementOf(field, value));
  draft.set(field, REMOVED);
  for (const element of elements) draft.add(field, element);
}

/**
 * A plain value would take the place of a set or a rich text, which the app expects. If the request gives no form and
 * the field has mixed kinds, the table does not show what the app expects, so anything passes.
 */
function assertTakesPlainValue(field: string, form: Form | undefined, kinds: Kinds): void {
  if (form === undefined && kinds.size > 1) return;
  if (form === undefined ? kinds.has("set") : form === "set")
    throw new LatticeError("invalid-argument", `"${field}" is a set: give an array, such as ["a","b"]`);
  if (form === undefined ? kinds.has("text") : isRichText(form))
    throw new LatticeError("invalid-argument", `"${field}" is a rich text: give a text in quotes`);
}
