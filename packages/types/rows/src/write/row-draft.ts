/**
 * A row while a command changes it. The command calls `insert`, `set`, `add` and so on, and each call sees those before
 * it. `write` then returns only the difference from the stored row, as one part of an op. Core; no I/O.
 *
 * A row consists of *cells*: each field, and each element of a set. A cell's *content* is a text: JSON, a file, or
 * `REMOVED`. A cell is a multi-value register, so it keeps all concurrent writes as its *heads*. A write names the
 * heads that it replaces in `supersedes`, and the others stay as a conflict. A cell *shows* the content of one head,
 * and a set with elements hides a field of the same name.
 *
 *   never written ──insert──► exists ──delete──► deleted
 *                               ▲                   │
 *                               └─restore, insert───┘
 *
 * A deleted row keeps its fields, so `restore` brings them back, while `insert` removes them. It also keeps *marks*, as
 * elements of the set `SEEN_FIELD`. They say which of its child rows the delete has seen, and readers hide those rows.
 */
import { HEAD_COUNT_MAX, readRegister, type Register } from "@lattice/kvstore/internal";
import { equalBytes, LatticeError, sizeText } from "@lattice/model";
import type { CellWrite, FileField, RowWrite, TextWrite } from "../gen/lattice/rows/v1/rows.ts";
import { ROW_BYTES_MAX, ROW_ENTRY_COUNT_MAX } from "../limits.ts";
import { checkRowId, checkStoredName, isCircleTable, notForCirclesError } from "../names.ts";
import type { Json } from "../query.ts";
import { hasRule, labelOf, shownName } from "../rules.ts";
import { readCells } from "../state/cells.ts";
import { isElement } from "../state/check-op.ts";
import {
  contentFields,
  contentOf,
  fileOf,
  isFile,
  isValue,
  PRESENT,
  REMOVED,
  valueOf,
} from "../state/content.ts";
import { BIRTH, cellKey, cellName, EXISTENCE, NO_ELEMENT, SEEN_FIELD, type RowName } from "../state/keys.ts";
import type { RowReader } from "../state/lens.ts";
import { headsOf, StoredRow, type StoredVersion } from "../state/stored-row.ts";
import { byteCount } from "../utf8.ts";

/** Chooses the heads that a change replaces. The others stay, as a conflict. */
export type Scope = (heads: readonly StoredVersion[]) => readonly StoredVersion[];

const ALL_HEADS: Scope = (heads) => heads;

interface Cell {
  readonly field: string;
  /** The JSON of an element of the set `field`, or `NO_ELEMENT` for the field itself. */
  readonly element: string;
}

export interface CellChange extends Cell {
  /** The content that the stored row shows. */
  readonly before: string;
  readonly after: string;
}

interface DraftCell extends CellChange {
  /** A cell can be set several times. Its write replaces the heads that any of these chooses. */
  readonly scopes: readonly Scope[];
  /** If set, the write replaces no other heads, not even removals and equal values. */
  readonly hasExactScopes?: boolean;
}

export class RowDraft {
  readonly stored: StoredRow;
  readonly #read: RowReader;
  /** The cells that were set, even to what they already show. The key is `field`, or `field\0element`. */
  readonly #cells = new Map<string, DraftCell>();
  /** The elements of each set as they will be. A set is copied when it is first used. */
  readonly #sets = new Map<string, Set<string>>();
  readonly #texts: TextWrite[] = [];
  /** The `cellName` of each element that is written even if its set has it. */
  readonly #renewed = new Set<string>();
  #exists: boolean;
  /** Defined once `insert` was called. Without `createdMs`, the row is created at the time of the write. */
  #insertion: { readonly createdMs?: number } | undefined;

  constructor(read: RowReader, name: RowName) {
    checkStoredName(name.table);
    checkRowId(name.id);
    this.#read = read;
    this.stored = new StoredRow(read, name);
    this.#exists = this.stored.exists;
  }

  get exists(): boolean {
    return this.#exists;
  }

  /** Whether `insert` was called. */
  get isInserted(): boolean {
    return this.#insertion !== undefined;
  }

  /** False for a row that was never written. */
  get isDeleted(): boolean {
    const wasWritten = this.stored.existence !== undefined || this.#insertion !== undefined;
    return !this.#exists && wasWritten;
  }

  /**
   * Whether the row exists neither before nor after, and needs no write. A deleted row needs one only if its marks
   * change. If the command has inserted the row and deleted it again, the two cancel out, and an earlier deleted row
   * keeps its fields.
   */
  get staysAbsent(): boolean {
    if (this.#exists || this.stored.exists) return false;
    const wasInsertedAndDeleted = this.#insertion !== undefined;
    return wasInsertedAndDeleted || !this.changes().some(({ field }) => field === SEEN_FIELD);
  }

  /**
   * Counts the insertions over an earlier row of this id, so that a new row does not get the rich texts of the old one.
   */
  get generation(): number {
    const replacesRow = this.#insertion !== undefined && this.stored.existence !== undefined;
    // An op has 32 bits for the number, and another writer may have stored the highest one. So it wraps around to 0.
    return (this.stored.generation + Number(replacesRow)) >>> 0;
  }

  /** Names the row in errors. */
  get label(): string {
    return labelOf(this.stored);
  }

  assertExists(): void {
    if (this.#exists) return;
    const { table, id } = this.stored;
    const message = this.isDeleted
      ? `${this.label} is deleted: restore it first`
      : `"${shownName(table)}" has no row "${id}"`;
    throw new LatticeError("not-found", message);
  }

  /** A new row inherits nothing from a deleted one of the same id, so this removes the old fields. */
  insert(createdMs?: number): void {
    if (this.#exists)
      throw new LatticeError("already-exists", `${this.label} already exists: update it, or use another id`);
    // A cropped row is so large that it was not read whole, so some of its fields would stay.
    if (this.stored.isCropped)
      throw new LatticeError(
        "too-large",
        `${this.label} is deleted, and too large to replace: use another id`,
      );

    // The same command may have set further fields before it deleted the row.
    const draftedFields = Array.from(this.#cells.values(), ({ field }) => field);
    for (const field of [...this.stored.fields.keys(), ...this.stored.sets.keys(), ...draftedFields])
      this.set(field, REMOVED);
    this.#exists = true;
    this.#insertion = createdMs === undefined ? {} : { createdMs };
  }

  /** Does nothing if the row does not exist. */
  delete(): void {
    if (!this.#exists) return;
    // A row that exists can have marks, from an earlier delete that lost against a concurrent edit. They must not count
    // for this delete, so they are removed. The exception is the redo of a delete: it has just written its own marks
    // again, with `renew`, and those stay.
    for (const mark of this.stored.sets.get(SEEN_FIELD) ?? []) {
      const isRenewed = this.#renewed.has(cellName({ field: SEEN_FIELD, element: mark }));
      if (!isRenewed) this.remove(SEEN_FIELD, mark);
    }
    this.#exists = false;
  }

  /** Does nothing unless the row is deleted. The marks belong to the delete, so they end with it. */
  restore(): void {
    if (!this.isDeleted) return;
    for (const mark of this.elements(SEEN_FIELD)) this.remove(SEEN_FIELD, mark);
    this.#exists = true;
  }

  /** Returns the content that the field will have. It does not consider a set of that name, which would hide it. */
  content(field: string): string {
    return this.#cells.get(field)?.after ?? this.#storedContent({ field, element: NO_ELEMENT });
  }

  /** The elements that the set will have. */
  elements(field: string): ReadonlySet<string> {
    return this.#elements(field);
  }

  /** Also empties a set of that name, which would otherwise hide the value. */
  set(field: string, content: string, scope: Scope = ALL_HEADS): void {
    // The condition only avoids creating an empty set for each plain field.
    if (this.#sets.has(field) || this.stored.sets.has(field))
      for (const element of this.#elements(field)) this.#setElement(field, element, REMOVED);
    this.#setCell({ field, element: NO_ELEMENT }, content, scope);
  }

  /**
   * Replaces only the version of one device, and does nothing if the stored row does not show that. Even an equal
   * version of another device stays, or a second call could remove it. The field must have no elements.
   */
  replaceOwn(field: string, content: string, author: Uint8Array): void {
    const cell = { field, element: NO_ELEMENT };
    const scope: Scope = (heads) => heads.filter(({ head }) => equalBytes(head.author, author));
    const heads = this.#heads(cellName(cell), this.#register(cell));
    const shown = this.#storedContent(cell);
    // A removed field may have no heads left.
    if (heads.length > 0 && !scope(heads).some((own) => own.content === shown)) return;
    this.#setCell(cell, content, scope);
    this.#cells.set(field, { ...this.#cells.get(field)!, hasExactScopes: true });
  }

  /** Returns the devices whose additions keep an element in the stored set. */
  authorsOfElement(field: string, element: string): Uint8Array[] {
    const cell = { field, element };
    const heads = this.#heads(cellName(cell), this.#register(cell));
    return heads.filter(({ content }) => content !== REMOVED).map(({ head }) => head.author);
  }

  /** Adds an element to a set. If the set has it already, nothing is written. */
  add(field: string, element: string): void {
    this.#turnIntoSet(field);
    this.#setElement(field, element, PRESENT);
  }

  /**
   * Like `add`, but writes even an element that the set has. So the addition wins over a removal that has not seen it.
   */
  renew(field: string, element: string): void {
    this.add(field, element);
    this.#renewed.add(cellName({ field, element }));
  }

  /**
   * Removes an element from a set. If the field is an array that has the element, it becomes a set first. Any other
   * value of the field stays as it is.
   */
  remove(field: string, element: string): void {
    if (this.#arrayElements(field).includes(element)) this.#turnIntoSet(field);
    this.#setElement(field, element, REMOVED);
  }

  addText(text: TextWrite): void {
    if (isCircleTable(this.stored.table)) throw notForCirclesError();
    // All nodes refuse such an op, because a rule cannot protect a rich text: even a forbidden edit could hide the
    // letters that the row's author types next. Throwing here gives the caller a clear error.
    if (hasRule(this.stored))
      throw new LatticeError(
        "invalid-argument",
        `"${shownName(this.stored.table)}" has a write rule, so it cannot have rich texts: use a plain text`,
      );
    this.#texts.push(text);
  }

  /** The fields and elements that will show something else. */
  changes(): CellChange[] {
    return [...this.#cells.values()].filter(({ before, after }) => before !== after);
  }

  /**
   * Returns the files whose content the node must have before the write. These are the changed ones, and after a
   * restore all of them, because a node need not keep the files of a deleted row.
   */
  newFiles(): FileField[] {
    if (!this.#exists) return [];
    const restoredFields = this.stored.exists ? [] : this.stored.fields.keys();
    const changedFiles = this.changes().filter(({ after }) => isFile(after));
    const fields = new Set([...restoredFields, ...changedFiles.map(({ field }) => field)]);
    return [...fields]
      .filter((field) => isFile(this.content(field)))
      .map((field) => fileOf(field, this.content(field)));
  }

  /**
   * Returns the row's part of an op, or undefined if nothing changes. Throws `too-large` if the row grows beyond a
   * limit.
   */
  write(): RowWrite | undefined {
    const { stored } = this;
    if (this.staysAbsent) return undefined;

    const cells = [...this.#cells.values()]
      .map((cell) => this.#cellWrite(cell))
      .filter((cell) => cell !== undefined);
    const keepsExistence = this.#exists === stored.exists && this.#insertion === undefined;
    if (keepsExistence && cells.length === 0 && this.#texts.length === 0) return undefined;
    this.#checkSize();

    // Whether the row exists is a register too, which every write sets. The *birth* is a further register, with the
    // generation and the time of creation, which only an insertion sets.
    const write = {
      table: stored.table,
      id: stored.id,
      isDeleted: !this.#exists,
      supersedes: this.#heads(EXISTENCE, stored.existence).map(({ head }) => head.id),
      cells,
      texts: this.#texts,
    };
    if (this.#insertion === undefined) return write;
    const earlierBirths = this.#heads(BIRTH, stored.birth).map(({ head }) => head.id);
    return {
      ...write,
      birth: { ...this.#insertion, generation: this.generation, supersedes: earlierBirths },
    };
  }

  /**
   * Removes the field's value, so that a set can take its place. An import or an older app may have written the set as
   * an array, whose items then become elements.
   */
  #turnIntoSet(field: string): void {
    if (this.content(field) === REMOVED) return;
    for (const element of this.#arrayElements(field)) this.#setElement(field, element, PRESENT);
    this.#setCell({ field, element: NO_ELEMENT }, REMOVED, ALL_HEADS);
  }

  /**
   * If the field shows an array, returns those of its items that a set can have. A set of the same name hides the
   * array.
   */
  #arrayElements(field: string): string[] {
    const content = this.content(field);
    const showsArray = content[0] === "[" && this.#elements(field).size === 0;
    if (!showsArray) return [];
    return (valueOf(content) as Json[]).map((value) => JSON.stringify(value)).filter(isElement);
  }

  #setElement(field: string, element: string, content: string): void {
    const elements = this.#elements(field);
    if (content === REMOVED) elements.delete(element);
    else elements.add(element);
    this.#setCell({ field, element }, content, ALL_HEADS);
  }

  #setCell({ field, element }: Cell, after: string, scope: Scope): void {
    const key = element === NO_ELEMENT ? field : `${field}\0${element}`;
    const earlier = this.#cells.get(key);
    const before = earlier?.before ?? this.#storedContent({ field, element });
    // `ALL_HEADS` includes whatever the earlier scopes choose, so they can go.
    const scopes = scope === ALL_HEADS ? [ALL_HEADS] : [...(earlier?.scopes ?? []), scope];
    this.#cells.set(key, { field, element, before, after, scopes });
  }

  /** Returns undefined if the cell needs no write. */
  #cellWrite({ field, element, before, after, scopes, hasExactScopes }: DraftCell): CellWrite | undefined {
    const register = this.#register({ field, element });
    // For speed in imports: the first value of a cell replaces nothing. The steps below would give the same.
    if (register === undefined && isValue(after)) return { field, element, value: after, supersedes: [] };

    // Replacing a removal or an equal value loses nothing, so a scope usually includes those.
    const heads = this.#heads(cellName({ field, element }), register);
    const chosen = new Set(scopes.flatMap((scope) => scope(heads)));
    const replaced = heads.filter(
      (each) => chosen.has(each) || (!hasExactScopes && (each.content === REMOVED || each.content === after)),
    );

    // Three cases write a content that the cell already shows: a renewed element, a new row, whose values must not
    // depend on the writes of the deleted one, and a circle's value that is stored in the wrong form.
    const isForced = this.#insertion !== undefined || this.#renewed.has(cellName({ field, element }));
    const lens = this.#read.lensOf?.(this.stored.table);
    const addsContent =
      after !== REMOVED && (before !== after || isForced || lens?.needsRewrite(this.stored, field));
    // Without new content, a write is useful only if it replaces a head with another content: it removes the value, or
    // ends a conflict. An element has no conflicts, so one that stays as it is needs no write.
    const isUnchangedElement = element !== NO_ELEMENT && before === after;
    const replacesOtherContent = !isUnchangedElement && replaced.some(({ content }) => content !== after);
    if (!addsContent && !replacesOtherContent) return undefined;

    return {
      field,
      element,
      ...contentFields(field, after),
      supersedes: replaced.map(({ head }) => head.id),
    };
  }

  /**
   * Concurrent writes can take a row beyond its limits. So this refuses only growth, and such a row can still be
   * repaired.
   */
  #checkSize(): void {
    let addedBytes = 0;
    let addedCount = 0;
    for (const { field, element, before, after } of this.changes()) {
      if (element !== NO_ELEMENT) {
        const sign = after === REMOVED ? -1 : 1;
        addedCount += sign;
        addedBytes += sign * byteCount(field + element);
        continue;
      }
      // A removed field keeps its register, so its name still counts.
      if (!this.stored.fields.has(field) && after !== REMOVED) {
        addedCount += 1;
        addedBytes += byteCount(field);
      }
      addedBytes += byteCount(after) - byteCount(before);
    }

    const bytes = this.stored.bytes + addedBytes;
    if (addedBytes > 0 && bytes > ROW_BYTES_MAX) {
      const advice = isCircleTable(this.stored.table) ? "split it" : "store large values as files";
      throw new LatticeError(
        "too-large",
        `${this.label} would have ${bytes} bytes; at most ${sizeText(ROW_BYTES_MAX)} are allowed: ${advice}`,
      );
    }
    if (addedCount > 0 && this.stored.entryCount + addedCount > ROW_ENTRY_COUNT_MAX) {
      throw new LatticeError(
        "too-large",
        `${this.label} would have more than ${ROW_ENTRY_COUNT_MAX} fields and elements: move some to rows of their own`,
      );
    }
  }

  #elements(field: string): Set<string> {
    if (!this.#sets.has(field)) this.#sets.set(field, new Set(this.stored.sets.get(field)));
    return this.#sets.get(field)!;
  }

  #storedContent(cell: Cell): string {
    const register = this.#register(cell);
    return register === undefined ? REMOVED : contentOf(register.shown);
  }

  /**
   * Returns undefined if the cell was never written. The stored row has the registers of its fields, unless it is
   * cropped. Those of elements, and those of a cropped row, are read from the state.
   */
  #register(cell: Cell): Register | undefined {
    const { stored } = this;
    if (stored.existence === undefined) return undefined;
    if (cell.element === NO_ELEMENT && !stored.isCropped) return stored.fields.get(cell.field)?.register;
    return readRegister(readCells(this.#read), cellKey(stored, cellName(cell)));
  }

  /** A register without a conflict has its only head at hand, which saves a read. */
  #heads(cell: string, register: Register | undefined): StoredVersion[] {
    if (register === undefined) return [];
    const heads =
      register.loserCount === 0 ? [register.winner] : headsOf(this.#read, this.stored, cell, HEAD_COUNT_MAX);
    return heads.map((head) => ({ head, content: contentOf(head) }));
  }
}
