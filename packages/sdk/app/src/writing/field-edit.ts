/**
 * One *edit* of `row.$type`: the keystrokes that belong together. If they end in an invalid value, the values on the way
 * were never meant, such as the first letter of a title that is being erased. The fields then return to the start.
 *
 * A pause ends an edit, so that a long text is not taken back as a whole for its last letter. A pause after deleting does
 * not, because the person may only hesitate.
 */
import type { Json, rowsV1 } from "@lattice/rows/client";
import { UNDO_PAUSE_MS } from "../limits.ts";

export type FieldValues = Readonly<Record<string, Json>>;

export type RowName = Pick<rowsV1.Change, "table" | "id">;

/** Some fields of a row, as the person sees them at a keystroke. All names are stored ones. */
export interface TypedFields extends RowName {
  readonly names: readonly string[];
  /** The values of the whole row. */
  readonly shown: FieldValues;
  /** Whether another device has written one of the fields last. */
  readonly isOfOthers: boolean;
}

export class FieldEdit {
  readonly row: RowName;
  readonly target: string;
  /** Whether the last keystroke has deleted text, or has replaced a selection by one letter. */
  isDeleting = false;
  /** The JSON of the fields before the edit. It lacks those that were absent. */
  readonly #start: string;
  /** The last keystroke, until it is taken back. */
  #last: rowsV1.Change | undefined;
  #lastMs = 0;

  constructor(fields: TypedFields) {
    this.row = fields;
    this.target = targetOf(fields, fields.names);
    this.#start = jsonOf(fields.shown, fields.names);
  }

  /** What the edit has made of the fields so far. An input may type through an older state of the row. */
  get values(): FieldValues {
    return JSON.parse(this.#last?.fields ?? this.#start) as FieldValues;
  }

  /** Whether a keystroke belongs to this edit. If others have changed the fields, a new edit starts from their values. */
  continuesWith(fields: TypedFields): boolean {
    const { names, shown, isOfOthers } = fields;
    if (targetOf(fields, names) !== this.target) return false;
    if (isOfOthers && jsonOf(shown, names) !== this.#start) return false;
    return this.isDeleting || Date.now() - this.#lastMs < UNDO_PAUSE_MS;
  }

  note(change: rowsV1.Change): void {
    const before = this.#last?.fields ?? this.#start;
    // A keystroke that the schema trims away does not change the direction.
    if (change.fields !== before) this.isDeleting = isDeletion(before, change.fields);
    this.#last = change;
    this.#lastMs = Date.now();
  }

  /** Returns the change that gives the fields their start again, unless they have that already. */
  takeBack(): rowsV1.Change | undefined {
    const last = this.#last;
    if (last === undefined) return undefined;

    const typed = this.values;
    this.#last = undefined;
    const start = this.values;
    const unset = Object.keys(typed).filter((name) => !Object.hasOwn(start, name));
    return { ...last, fields: this.#start, unset };
  }
}

/** A text that is pasted over a longer one is no deletion, and need not wait. */
function isDeletion(before: string, after: string): boolean {
  if (after.length >= before.length) return false;
  let start = 0;
  while (start < after.length && before[start] === after[start]) start += 1;
  return before.endsWith(after.slice(start + 1));
}

/** Returns a text that names some fields of a row. */
export function targetOf({ table, id }: RowName, names: readonly string[]): string {
  return JSON.stringify([table, id, names.toSorted()]);
}

/** Returns the JSON of some of the values. */
export function jsonOf(values: FieldValues, names: readonly string[]): string {
  return JSON.stringify(Object.fromEntries(names.map((name) => [name, values[name]])));
}
