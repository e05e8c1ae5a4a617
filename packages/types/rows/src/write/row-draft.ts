/** A row while a command changes it. Only the difference from the stored row is written. Core; no I/O. */
import { HEAD_COUNT_MAX, readHeads, readRegister, type Register } from "@lattice/kvstore/internal";
import { LatticeError, sizeText } from "@lattice/model";
import type { StateReader } from "@lattice/store";
import type { CellWrite, FileField, RowWrite, TextWrite } from "../gen/lattice/rows/v1/rows.ts";
import { ROW_BYTES_MAX, ROW_ENTRY_COUNT_MAX } from "../limits.ts";
import { checkRowId, checkStoredName } from "../names.ts";
import type { Json } from "../query.ts";
import { hasRule, shownName } from "../rules.ts";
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
import { BIRTH, cellKey, cellName, EXISTENCE, SEEN_FIELD, type RowName } from "../state/keys.ts";
import { StoredRow, type StoredVersion } from "../state/stored-row.ts";
import { byteCount } from "../utf8.ts";

/** Chooses the heads that a change replaces. The others stay, as a conflict. */
export type Scope = (heads: readonly StoredVersion[]) => readonly StoredVersion[];

interface Cell {
  readonly field: string;
  /** Empty for a field itself. */
  readonly element: string;
}

export interface CellChange extends Cell {
  readonly before: string;
  readonly after: string;
}

const ALL: Scope = (heads) => heads;

export class RowDraft {
  readonly stored: StoredRow;
  readonly #read: StateReader;
  /** By field, followed by a zero and the element if there is one. */
  readonly #cells = new Map<string, CellChange & { readonly scopes: readonly Scope[] }>();
  /** The elements of each set as they will be. A set is copied when it is first used. */
  readonly #sets = new Map<string, Set<string>>();
  readonly #texts: TextWrite[] = [];
  /** Elements that are written even if the set has them. */
  readonly #renewed = new Set<string>();
  #exists: boolean;
  #birth: { readonly createdMs?: number } | undefined;

  constructor(read: StateReader, name: RowName) {
    checkStoredName(name.table);
    checkRowId(name.id);
    this.#read = read;
    this.stored = new StoredRow(read, name);
    this.#exists = this.stored.exists;
  }

  get exists(): boolean {
    return this.#exists;
  }

  get isDeleted(): boolean {
    return !this.#exists && (this.stored.existence !== undefined || this.#birth !== undefined);
  }

  /** A row that stays deleted is written only to change its marks. */
  get staysAbsent(): boolean {
    if (this.#exists || this.stored.exists) return false;
    return this.#birth !== undefined || !this.changes().some(({ field }) => field === SEEN_FIELD);
  }

  get generation(): number {
    const isReborn = this.#birth !== undefined && this.stored.existence !== undefined;
    return (this.stored.generation + Number(isReborn)) >>> 0;
  }

  /** For errors. */
  get label(): string {
    return `the row "${this.stored.id}" of "${shownName(this.stored.table)}"`;
  }

  assertExists(): void {
    if (this.#exists) return;
    const { table, id } = this.stored;
    const message = this.isDeleted
      ? `${this.label} is deleted: restore it first`
      : `"${shownName(table)}" has no row "${id}"`;
    throw new LatticeError("not-found", message);
  }

  insert(createdMs?: number): void {
    if (this.#exists)
      throw new LatticeError("already-exists", `${this.label} already exists: update it, or use another id`);
    if (this.stored.isCropped)
      throw new LatticeError(
        "too-large",
        `${this.label} is deleted, and too large to replace: use another id`,
      );
    const changed = Array.from(this.#cells.values(), ({ field }) => field);
    for (const field of [...this.stored.fields.keys(), ...this.stored.sets.keys(), ...changed])
      this.set(field, REMOVED);
    this.#exists = true;
    this.#birth = createdMs === undefined ? {} : { createdMs };
  }

  /** A delete that lost to an edit has left its marks, which must not count for this one. A redo renews its own. */
  delete(): void {
    if (!this.#exists) return;
    for (const element of this.stored.sets.get(SEEN_FIELD) ?? [])
      if (!this.#renewed.has(cellName({ field: SEEN_FIELD, element }))) this.remove(SEEN_FIELD, element);
    this.#exists = false;
  }

  restore(): void {
    if (this.isDeleted) for (const mark of this.elements(SEEN_FIELD)) this.remove(SEEN_FIELD, mark);
    this.#exists ||= this.isDeleted;
  }

  content(field: string): string {
    return this.#cells.get(field)?.after ?? this.#storedContent({ field, element: "" });
  }

  elements(field: string): ReadonlySet<string> {
    return this.#elements(field);
  }

  /** Also empties a set of that name. */
  set(field: string, content: string, scope: Scope = ALL): void {
    if (this.#sets.has(field) || this.stored.sets.has(field))
      for (const element of this.#elements(field)) this.#setElement(field, element, REMOVED);
    this.#change({ field, element: "" }, content, scope);
  }

  add(field: string, element: string): void {
    this.#makeSet(field);
    this.#setElement(field, element, PRESENT);
  }

  /** Like `add`. If the set has the element already, the addition still wins over a removal that has not seen it. */
  renew(field: string, element: string): void {
    this.add(field, element);
    this.#renewed.add(cellName({ field, element }));
  }

  remove(field: string, element: string): void {
    if (this.#arrayElements(field).includes(element)) this.#makeSet(field);
    this.#setElement(field, element, REMOVED);
  }

  addText(text: TextWrite): void {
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

  /** The files that the row will show, and that the node may not have kept for it. */
  newFiles(): FileField[] {
    if (!this.#exists) return [];
    const restored = this.stored.exists ? [] : this.stored.fields.keys();
    const changed = this.changes().filter(({ after }) => isFile(after));
    const fields = new Set([...restored, ...changed.map(({ field }) => field)]);
    return [...fields]
      .filter((field) => isFile(this.content(field)))
      .map((field) => fileOf(field, this.content(field)));
  }

  /** Undefined if nothing changes. Throws `too-large` if the row grows beyond a limit. */
  write(): RowWrite | undefined {
    const { stored } = this;
    if (this.staysAbsent) return undefined;
    const cells = [...this.#cells.values()]
      .map((cell) => this.#cellWrite(cell))
      .filter((cell) => cell !== undefined);
    const isSame = this.#exists === stored.exists && this.#birth === undefined;
    if (isSame && cells.length + this.#texts.length === 0) return undefined;
    this.#checkSize();
    const supersedes = this.#heads(EXISTENCE, stored.existence).map(({ head }) => head.id);
    const write = {
      table: stored.table,
      id: stored.id,
      isDeleted: !this.#exists,
      supersedes,
      cells,
      texts: this.#texts,
    };
    if (this.#birth === undefined) return write;
    const births = this.#heads(BIRTH, stored.birth).map(({ head }) => head.id);
    return { ...write, birth: { ...this.#birth, generation: this.generation, supersedes: births } };
  }

  /** Replaces a value. An import or an older app may have written the set as an array, whose elements stay. */
  #makeSet(field: string): void {
    if (this.content(field) === REMOVED) return;
    for (const element of this.#arrayElements(field)) this.#setElement(field, element, PRESENT);
    this.#change({ field, element: "" }, REMOVED, ALL);
  }

  #arrayElements(field: string): string[] {
    const content = this.content(field);
    if (content[0] !== "[" || this.#elements(field).size > 0) return [];
    return (valueOf(content) as Json[]).map((value) => JSON.stringify(value)).filter(isElement);
  }

  #setElement(field: string, element: string, content: string): void {
    this.#elements(field)[content === REMOVED ? "delete" : "add"](element);
    this.#change({ field, element }, content, ALL);
  }

  #change({ field, element }: Cell, after: string, scope: Scope): void {
    const key = element === "" ? field : `${field}\0${element}`;
    const earlier = this.#cells.get(key);
    const before = earlier?.before ?? this.#storedContent({ field, element });
    const scopes = scope === ALL ? [ALL] : [...(earlier?.scopes ?? []), scope];
    this.#cells.set(key, { field, element, before, after, scopes });
  }

  /** Replacing a removal or an equal value loses nothing, so every scope includes those. */
  #cellWrite({
    field,
    element,
    before,
    after,
    scopes,
  }: CellChange & { readonly scopes: readonly Scope[] }): CellWrite | undefined {
    const register = this.#register({ field, element });
    if (register === undefined && isValue(after)) return { field, element, value: after, supersedes: [] };
    const heads = this.#heads(cellName({ field, element }), register);
    const chosen = new Set(scopes.flatMap((scope) => scope(heads)));
    const replaced = heads.filter(
      (each) => chosen.has(each) || each.content === REMOVED || each.content === after,
    );
    // A new row writes even the values that the deleted one had, so that they are its own.
    const isForced = this.#birth !== undefined || this.#renewed.has(cellName({ field, element }));
    const isShown = after === REMOVED || (before === after && !isForced);
    const replacesOther =
      replaced.some(({ content }) => content !== after) && (element === "" || before !== after);
    if (isShown && !replacesOther) return undefined;
    return {
      field,
      element,
      ...contentFields(field, after),
      supersedes: replaced.map(({ head }) => head.id),
    };
  }

  #checkSize(): void {
    let bytes = 0;
    let count = 0;
    for (const { field, element, before, after } of this.changes()) {
      const added =
        element !== ""
          ? after === REMOVED
            ? -1
            : 1
          : Number(!this.stored.fields.has(field) && after !== REMOVED);
      count += added;
      bytes +=
        added * byteCount(field + element) + (element === "" ? byteCount(after) - byteCount(before) : 0);
    }
    if (bytes > 0 && this.stored.bytes + bytes > ROW_BYTES_MAX) {
      throw new LatticeError(
        "too-large",
        `${this.label} would have ${this.stored.bytes + bytes} bytes; at most ${sizeText(ROW_BYTES_MAX)} are allowed: store large values as files`,
      );
    }
    if (count > 0 && this.stored.entryCount + count > ROW_ENTRY_COUNT_MAX) {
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

  #register(cell: Cell): Register | undefined {
    const { stored } = this;
    if (stored.existence === undefined) return undefined;
    if (cell.element === "" && !stored.isCropped) return stored.fields.get(cell.field)?.register;
    return readRegister(readCells(this.#read), cellKey(stored, cellName(cell)));
  }

  #heads(cell: string, register: Register | undefined): StoredVersion[] {
    if (register === undefined) return [];
    const heads =
      register.loserCount === 0
        ? [register.winner]
        : readHeads(readCells(this.#read), cellKey(this.stored, cell), HEAD_COUNT_MAX);
    return heads.map((head) => ({ head, content: contentOf(head) }));
  }
}
