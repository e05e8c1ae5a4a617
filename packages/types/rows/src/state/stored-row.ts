/**
 * Reads one row from the state. Queries, indexes, replies and commands all use this view, so they agree. Core; no I/O.
 *
 * A row consists of *cells*, each a multi-value register that keeps concurrent writes as its *heads* and shows one of
 * them. They are read in the order of their keys, with `0` for a zero byte:
 *
 *   table 0 id 0 "a"                  existence: every write sets it, and a deletion removes it
 *   table 0 id 0 "b"                  birth: an insertion sets it
 *   table 0 id 0 "f" field            a value or a file
 *   table 0 id 0 "s" field 0 element  an element of a set
 *
 * In layout 1, each cell has its own entry. In layout 2, a *record* under `table 0 id 0` lists the first 64, except
 * elements. The others keep their own entries.
 *
 * Concurrent or malicious writes can make a row of any size. So reading stops when the row's *weight*, an upper bound
 * for its size in a reply, exceeds `READ_WEIGHT_MAX`. The row is then *cropped*. Every node stops at the same cell, in
 * either layout.
 */
import {
  rangeRegisters,
  readHeads,
  readRegister,
  readRegisters,
  toRegister,
  type Head,
  type Register,
  type RegisterReader,
} from "@lattice/kvstore/internal";
import { concatBytes, type IntentionId } from "@lattice/model";
import { damagedState, type StateReader } from "@lattice/store";
import { fieldOfInstant, instantOf } from "../instants.ts";
import { ENTRY_WEIGHT, READ_WEIGHT_MAX, RECORD_CELL_COUNT_MAX, VERSION_COUNT_MAX } from "../limits.ts";
import { compareValues, type Json } from "../query.ts";
import { authorOf } from "../rules.ts";
import { decodeUtf8 } from "../utf8.ts";
import { readCells } from "./cells.ts";
import { contentOf, createdMsInBirth, generationInBirth, isValue, valueOf } from "./content.ts";
import {
  BIRTH,
  cellKey,
  cellName,
  cellNameStart,
  CELLS,
  ELEMENTS,
  EXISTENCE,
  isElementKey,
  NO_BYTES,
  rangeUnder,
  recordKey,
  rowKey,
  type RowName,
} from "./keys.ts";
import type { Lens, RowReader } from "./lens.ts";
import { decodeRecord, type RecordCell } from "./record.ts";

export interface StoredField {
  /** What the field shows: the JSON of a value, a file, or nothing after a removal; see content.ts. */
  readonly content: string;
  readonly register: Register;
}

/** One of the concurrent writes of a cell. */
export interface StoredVersion {
  readonly head: Head;
  readonly content: string;
}

/** The letter that starts the name of a cell, such as "f". */
const KIND_BYTES = 1;
/** A reply has a field's name twice: as it is, and in JSON, where escapes can double it. */
const WEIGHT_PER_NAME_BYTE = 3;
/** The id of a write starts with its time in milliseconds, big-endian. */
const TIME_BYTES = 6;

/**
 * A row that exists, is deleted, or was never written. A deleted row still has its fields, so that it can be restored.
 */
export class StoredRow implements RowName {
  readonly table: string;
  readonly id: string;
  #existence: Register | undefined;
  #birth: Register | undefined;
  /** Includes removed fields. A set with elements hides a field of the same name. */
  readonly fields = new Map<string, StoredField>();
  /** The JSON of the elements of each set that has any. */
  readonly sets = new Map<string, string[]>();
  #bytes = 0;
  #entryCount = 0;
  #weight = 0;
  readonly #lens: Lens | undefined;
  #hasUnopenedValue = false;

  /** A scan has the row's record already, and passes it to save reading it again. */
  constructor(read: RowReader, { table, id }: RowName, knownRecord?: Uint8Array) {
    this.table = table;
    this.id = id;
    this.#lens = read.lensOf?.(table);
    this.#load(read, knownRecord);
    if (this.#hasUnopenedValue || (this.#existence && this.#lens?.hides(this))) this.#hide();
  }

  #load(read: StateReader, knownRecord: Uint8Array | undefined): void {
    const prefix = recordKey(this);
    const record = knownRecord ?? read.table(CELLS).get(prefix);
    // Layout 1 has no records, and there every row has an entry for its existence.
    const wasWritten = record !== undefined || read.table(CELLS).has(cellKey(this, EXISTENCE));
    if (!wasWritten) return;

    const { cells = [], hasElements = false } = record === undefined ? {} : decodeRecord(record);
    const registers = readRegisters(read, CELLS);
    this.#addListedCells(registers, prefix, cells);
    if (this.isCropped) return;

    // A record that is not full lists all cells, and says whether the row has elements. In the other two cases, a range
    // finds the remaining cells: those after a full record, or all cells in layout 1. That range also shows whether
    // elements follow.
    const listsAllCells = record !== undefined && cells.length < RECORD_CELL_COUNT_MAX;
    let mayHaveElements = hasElements;
    if (!listsAllCells) {
      const lastListedKey = concatBytes(prefix, cells.at(-1)?.name ?? NO_BYTES);
      mayHaveElements = this.#addCellsAfter(registers, lastListedKey);
    }
    if (mayHaveElements) this.#addElements(read, prefix.length + KIND_BYTES);
  }

  /** A row that its lens hides looks as if it was never written. */
  #hide(): void {
    this.#existence = this.#birth = undefined;
    this.#bytes = this.#entryCount = 0;
    this.fields.clear();
    this.sets.clear();
  }

  /** Undefined if the row was never written. */
  get existence(): Register | undefined {
    return this.#existence;
  }

  /**
   * Undefined if no insertion counts. The row can still exist, if a revocation has cut the insertion and another member
   * has edited the row.
   */
  get birth(): Register | undefined {
    return this.#birth;
  }

  get exists(): boolean {
    return this.existence?.shown.value !== undefined;
  }

  /** The size of its names, values and elements, which `ROW_BYTES_MAX` limits. */
  get bytes(): number {
    return this.#bytes;
  }

  /** The number of its fields, also removed ones, and of its elements. */
  get entryCount(): number {
    return this.#entryCount;
  }

  /** An upper bound for its size in a reply, without conflicts, tips and rich texts. */
  get weight(): number {
    return this.#weight;
  }

  /** Whether it has more fields or elements than it shows. */
  get isCropped(): boolean {
    return this.#weight > READ_WEIGHT_MAX;
  }

  /**
   * The work of reading it, in the unit of `TURN_COST_MAX`. Long queries add this up to know when to pause. The numbers
   * are estimates.
   */
  get cost(): number {
    return 2 + Math.ceil(this.#weight / 256);
  }

  /** Counts the insertions over a deleted row of this id. Each generation has its own rich texts. */
  get generation(): number {
    return this.birth === undefined ? 0 : generationInBirth(contentOf(this.birth.shown));
  }

  /**
   * The write that has inserted the row, or its latest write if there is no `birth`. Like the two times, it requires a
   * row that was written.
   */
  get origin(): Head {
    return (this.birth ?? this.existence!).shown;
  }

  get createdMs(): number {
    // A copy or an import gives the time if the row is older than the write that inserts it.
    const givenMs = this.birth && createdMsInBirth(contentOf(this.birth.shown));
    return givenMs ?? timeOf(this.origin.id);
  }

  get updatedMs(): number {
    return timeOf(this.existence!.shown.id);
  }

  /**
   * Returns what queries see of a field, an instant field, `id`, `$author`, `$created` or `$updated`.
   * They do not see files and rich texts.
   */
  value(name: string): Json | undefined {
    if (name === "id") return this.id;
    // The author is the device that has inserted the row, unless the table's write rule puts a person into the id.
    if (name === "$author") return authorOf(this, this.origin.author);
    if (name === "$created") return this.createdMs;
    if (name === "$updated") return this.updatedMs;
    const timeField = fieldOfInstant(name);
    if (timeField !== undefined) return instantOf(this.value(timeField));

    // A set is an array, in the order of its values.
    // That differs from the order of their JSON, in which they are stored.
    const elements = this.sets.get(name);
    if (elements !== undefined) return (valueOf(`[${elements.join()}]`) as Json[]).sort(compareValues);

    const content = this.fields.get(name)?.content;
    return content !== undefined && isValue(content) ? valueOf(content) : undefined;
  }

  /**
   * Adds the cells that the record lists. A cell's `row` is kvstore's word for its stored register. It is undefined if
   * the value is too large for the record, and the cell then has its own entry.
   */
  #addListedCells(registers: RegisterReader, prefix: Uint8Array, cells: readonly RecordCell[]): void {
    for (const { name, row } of cells) {
      // For speed: the key is used only to look up the cell's own entry, or its *losers*, the heads besides the latest.
      // Most cells have neither, and pass `prefix` as a placeholder.
      const key = row?.loserCount === 0 ? prefix : concatBytes(prefix, name);
      const register = row === undefined ? readRegister(registers, key) : toRegister(registers, key, row);
      if (register === undefined) throw damagedState("a record lists a missing cell");
      this.#addCell(name, register);
      if (this.isCropped) return;
    }
  }

  /**
   * Adds the row's cells after a key, except elements. Returns whether it has reached an element. Elements come last,
   * and `#addElements` reads them from an index instead.
   */
  #addCellsAfter(registers: RegisterReader, gt: Uint8Array): boolean {
    for (const [key, register] of rangeRegisters(registers, { gt, lt: rangeUnder(rowKey(this)).lt })) {
      if (isElementKey(key)) return true;
      // The name of a cell starts at the same offset in all keys of the row, so `gt` serves as well as `key`.
      this.#addCell(key.subarray(cellNameStart(gt)), register);
      if (this.isCropped) break;
    }
    return false;
  }

  #addCell(name: Uint8Array, register: Register): void {
    const kind = String.fromCharCode(name[0]!);
    if (kind === EXISTENCE) this.#existence = register;
    else if (kind === BIRTH) this.#birth = register;
    else {
      const field = decodeUtf8(name, KIND_BYTES);
      const opened = this.#lens ? this.#lens.openRegister(this, field, register) : register;
      this.#weigh(name.length - KIND_BYTES, (opened ?? register).shown.value?.length ?? 0);
      if (opened === undefined) this.#hasUnopenedValue = true;
      else if (!this.isCropped)
        this.fields.set(field, { content: contentOf(opened.shown), register: opened });
    }
  }

  /**
   * Reads the index `ELEMENTS`, which has the keys of the elements without the removed ones. Each key ends with `field
   * 0 element`, and `fieldAt` is the offset of that part.
   */
  #addElements(read: StateReader, fieldAt: number): void {
    for (const [key] of read.table(ELEMENTS).range(rangeUnder(rowKey(this)))) {
      const separatorAt = key.indexOf(0, fieldAt);
      this.#weigh(separatorAt - fieldAt, key.length - separatorAt - 1);
      if (this.isCropped) return;

      const [field = "", element = ""] = decodeUtf8(key, fieldAt).split("\0");
      const elements = this.sets.get(field);
      if (elements === undefined) this.sets.set(field, [element]);
      else elements.push(element);
    }
  }

  /**
   * Accounts for the next field or element. If that crops the row, the caller leaves it out. The weight then stays just
   * above the limit, so it shows the cropping but does not include that cell.
   */
  #weigh(nameBytes: number, contentBytes: number): void {
    const weight = this.#weight + ENTRY_WEIGHT + WEIGHT_PER_NAME_BYTE * nameBytes + contentBytes;
    this.#weight = Math.min(weight, READ_WEIGHT_MAX + 1);
    if (this.isCropped) return;
    this.#bytes += nameBytes + contentBytes;
    this.#entryCount += 1;
  }
}

/** Whether a row that a scan or an index has found may show. Those read without lenses. */
export function passesLens(read: RowReader, row: RowName): boolean {
  return !read.lensOf?.(row.table) || new StoredRow(read, row).exists;
}

/**
 * Returns the concurrent writes of a field, the shown one first. It reads only the latest ones, because a writer can
 * create any number. If several have equal contents, it keeps the first.
 */
export function versionsOf(read: StateReader, row: RowName, field: string): StoredVersion[] {
  const versions = new Map<string, StoredVersion>();
  for (const head of headsOf(read, row, cellName({ field }), VERSION_COUNT_MAX)) {
    const content = contentOf(head);
    if (!versions.has(content)) versions.set(content, { head, content });
  }
  return [...versions.values()];
}

/** Returns the latest concurrent writes of a cell, the shown one first. */
export function headsOf(read: RowReader, row: RowName, cell: string, countMax: number): readonly Head[] {
  const heads = readHeads(readCells(read), cellKey(row, cell), countMax);
  return read.lensOf?.(row.table)?.openHeads(row, cell, heads) ?? heads;
}

/** The time of a write, in milliseconds. */
export function timeOf(id: IntentionId): number {
  let ms = 0;
  // The time has 48 bits, which a shift would cut to 32.
  for (let at = 0; at < TIME_BYTES; at++) ms = ms * 256 + id[at]!;
  return ms;
}
