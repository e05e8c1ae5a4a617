/**
 * Decides which rows of a circle show, and opens their values. It needs no schema. Core; no I/O.
 *
 * A row shows only if this device is inside, the authors of its insertion and of its shown values count, each sealed one
 * opens, and it has no file, set or rich text. So an outsider can delete, restore or spoil a row, but not forge one.
 */
import type { Head, Register } from "@lattice/kvstore/internal";
import { compareBytes, toHex, utf8 } from "@lattice/model";
import type { StateReader } from "@lattice/store";
import type { Circle, ValuePlace } from "@lattice/store/internal/circles";
import type { CellWrite, RowWrite } from "../gen/lattice/rows/v1/rows.ts";
import { authorIn, shortAuthor, splitName } from "../rules.ts";
import { contentOf, REMOVED } from "../state/content.ts";
import { FIELD, NO_ELEMENT, SEEN_FIELD, type RowName } from "../state/keys.ts";
import { withoutLenses, type Lens, type RowReader, type WrittenRow } from "../state/lens.ts";
import { StoredRow, versionsOf } from "../state/stored-row.ts";
import { textFieldsOf } from "../text/document-name.ts";
import { writesValues } from "../write/submit.ts";
import { noteHidden } from "./circle-watch.ts";
import { looksSealed, needsMissingKey, openValue, type WrittenValue } from "./sealed-value.ts";

export function withLenses(stored: StateReader, lensOf: (table: string) => Lens | undefined): RowReader {
  return { table: (name) => stored.table(name), lensOf, stored };
}

export class CircleLens implements Lens {
  protected readonly circle: Circle;
  readonly #read: RowReader;
  readonly #plainFields: ReadonlySet<string> | undefined;

  /** Only a request of an app has `plainFields`. */
  constructor(circle: Circle, stored: StateReader, plainFields?: ReadonlySet<string>) {
    this.circle = circle;
    this.#plainFields = plainFields;
    this.#read = withLenses(stored, () => this);
  }

  openRegister(row: RowName, field: string, register: Register): Register | undefined {
    const shown = this.#openHead(row, field, register.shown);
    if (shown === undefined) return undefined;
    // The winner is the shown head, unless it is a removal.
    const winner = register.winner.value === undefined ? register.winner : shown;
    const conflicted = register.conflicted && versionsOf(this.#read, row, field).length > 1;
    return { winner, shown, conflicted, loserCount: register.loserCount };
  }

  openHeads(row: RowName, cell: string, heads: readonly Head[]): readonly Head[] {
    if (!cell.startsWith(FIELD)) return heads;
    return heads.flatMap((head) => this.#openHead(row, cell.slice(FIELD.length), head) ?? []);
  }

  openWrite(write: RowWrite, author: Uint8Array): RowWrite | undefined {
    const isForged = writesValues(write) && !this.#counts(author);
    if (isForged || write.texts.length > 0) return undefined;
    if (new StoredRow(this.#read, write).existence === undefined) return undefined;
    return this.openCells(write, author);
  }

  hides(row: WrittenRow): boolean {
    if (!this.circle.isInside() || !this.#counts(row.origin.author) || row.isCropped) return true;
    return row.sets.keys().some((field) => field !== SEEN_FIELD) || textFieldsOf(this.#read, row).length > 0;
  }

  /**
   * Nodes accept an admin's edit of any row, and must keep doing so to agree with earlier releases. So under the rule
   * `author`, a row shows as that admin's while it has their edit.
   */
  authorOf({ table, id, origin, fields }: WrittenRow): Uint8Array {
    if (splitName(table).rule !== "author") return origin.author;
    const heads = Array.from(fields.values(), ({ register }) => register.shown);
    // A removal from before the insertion concerns an earlier row of this id.
    const edits = heads.filter((head) => head.value !== undefined || compareBytes(head.id, origin.id) > 0);
    const isByOther = ({ author }: Head): boolean =>
      shortAuthor(toHex(this.circle.personOf(author))) !== authorIn(id);
    return (edits.find(isByOther) ?? origin).author;
  }

  needsRewrite(row: RowName, field: string): boolean {
    if (this.#plainFields === undefined) return false;
    const register = new StoredRow(withoutLenses(this.#read), row).fields.get(field)?.register;
    if (register === undefined) return false;
    return looksSealed(contentOf(register.shown)) === this.#plainFields.has(field);
  }

  /** Undefined if any cell does not open. */
  openCells(write: RowWrite, author: Uint8Array): RowWrite | undefined {
    const openCell = (cell: CellWrite): CellWrite | undefined => {
      const { field, element, value: content, file } = cell;
      if (element !== NO_ELEMENT || file !== undefined) return this.keeps(cell) ? cell : undefined;
      const value = this.open({ table: write.table, id: write.id, field }, { content, author });
      return value === undefined ? undefined : { ...cell, value };
    };
    const cells = write.cells.map(openCell);
    return cells.every((cell) => cell !== undefined) ? { ...write, cells } : undefined;
  }

  protected open(place: ValuePlace, value: WrittenValue): string | undefined {
    const content = openValue(this.circle, place, value);
    if (content === undefined) noteHidden(this.circle);
    return content;
  }

  /** Whether the write of an element or a file may show. */
  protected keeps(cell: CellWrite): boolean {
    return isRemovalOrMark(cell);
  }

  #counts(author: Uint8Array): boolean {
    const counts = this.circle.counts(author);
    if (!counts) noteHidden(this.circle);
    return counts;
  }

  #openHead({ table, id }: RowName, field: string, head: Head): Head | undefined {
    if (head.value === undefined) return head;
    const content = this.open({ table, id, field }, writtenValueOf(head));
    return content === undefined ? undefined : { ...head, value: utf8(content) };
  }
}

/** Whether a row is hidden until a key arrives. It takes the row as it is stored. */
export function isLocked(circle: Circle, row: StoredRow): boolean {
  if (row.existence === undefined || !circle.counts(row.origin.author)) return false;
  return row.fields.values().some(({ register }) => needsMissingKey(circle, writtenValueOf(register.shown)));
}

export function writtenValueOf(head: Head): WrittenValue {
  return { content: contentOf(head), author: head.author };
}

/** Besides values, a circle's row may have only these cells. */
export function isRemovalOrMark({ field, element, value, file }: CellWrite): boolean {
  return file === undefined && (value === REMOVED || (field === SEEN_FIELD && element !== NO_ELEMENT));
}
