/** Reads a row from its registers. Queries, indexes and replies all use this one view, so they agree. Core; no I/O. */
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
import { ENTRY_WEIGHT, READ_WEIGHT_MAX, RECORD_CELL_COUNT_MAX, VERSION_COUNT_MAX } from "../limits.ts";
import { compareValues, type Json } from "../query.ts";
import { authorOf } from "../rules.ts";
import { readCells } from "./cells.ts";
import { contentOf, isValue, valueOf } from "./content.ts";
import {
  rangeUnder,
  BIRTH,
  cellNameStart,
  cellKey,
  cellName,
  CELLS,
  ELEMENTS,
  EXISTENCE,
  isElementKey,
  NO_BYTES,
  rowKey,
  type RowName,
} from "./keys.ts";
import { decodeRecord } from "./record.ts";
import { decodeUtf8 } from "../utf8.ts";

export interface StoredField {
  readonly content: string;
  readonly register: Register;
}

export interface StoredVersion {
  readonly head: Head;
  readonly content: string;
}

/** A row that exists, is deleted, or was never written. */
export class StoredRow implements RowName {
  readonly table: string;
  readonly id: string;
  #existence: Register | undefined;
  #birth: Register | undefined;
  /** Includes removed fields. A set with elements hides a field of the same name. */
  readonly fields = new Map<string, StoredField>();
  /** The JSON of the elements. */
  readonly sets = new Map<string, string[]>();
  /** Of its names, values and elements. */
  #bytes = 0;
  #entryCount = 0;
  #weight = 0;

  /** `record` saves reading that, if the caller has it. */
  constructor(read: StateReader, { table, id }: RowName, record?: Uint8Array) {
    this.table = table;
    this.id = id;
    const start = cellKey(this, "");
    const stored = record ?? read.table(CELLS).get(start);
    if (stored === undefined && !read.table(CELLS).has(cellKey(this, EXISTENCE))) return;
    const { cells = [], hasElements = false } = stored === undefined ? {} : decodeRecord(stored);
    const registers = readRegisters(read, CELLS);
    for (const { name, row } of cells) {
      const key = row?.loserCount === 0 ? start : concatBytes(start, name);
      const register = row === undefined ? readRegister(registers, key) : toRegister(registers, key, row);
      if (register === undefined) throw damagedState("a record lists a missing cell");
      if (!this.#add(name, register)) return;
    }
    const hasAll = stored !== undefined && cells.length < RECORD_CELL_COUNT_MAX;
    if (hasAll ? hasElements : this.#addLoose(registers, concatBytes(start, cells.at(-1)?.name ?? NO_BYTES)))
      this.#addElements(read.table(ELEMENTS).range(rangeUnder(rowKey(this))), start.length + 1);
  }

  /** Undefined if the row was never written. */
  get existence(): Register | undefined {
    return this.#existence;
  }

  /** Also undefined if a revocation has cut the insertion, and another member has edited the row. */
  get birth(): Register | undefined {
    return this.#birth;
  }

  get exists(): boolean {
    return this.existence?.shown.value !== undefined;
  }

  get bytes(): number {
    return this.#bytes;
  }

  get entryCount(): number {
    return this.#entryCount;
  }

  /** At least its size in a reply, without conflicts, tips and rich texts. */
  get weight(): number {
    return this.#weight;
  }

  /** Whether it has more fields or elements than it shows. */
  get isCropped(): boolean {
    return this.#weight > READ_WEIGHT_MAX;
  }

  /** The work of reading it; see `TURN_COST_MAX`. */
  get cost(): number {
    return 2 + Math.ceil(this.#weight / 256);
  }

  get generation(): number {
    return this.birth === undefined ? 0 : parseInt(contentOf(this.birth.shown));
  }

  /** The write that has inserted the row. Like the times, it needs a row that was written. */
  get origin(): Head {
    return (this.birth ?? this.existence!).shown;
  }

  get createdMs(): number {
    const given = this.birth && contentOf(this.birth.shown).split(" ")[1];
    return given === undefined ? timeOf(this.origin.id) : Number(given);
  }

  get updatedMs(): number {
    return timeOf(this.existence!.shown.id);
  }

  /** Returns what queries see of a field, `id`, `$author`, `$created` or `$updated`. They do not see files and rich texts. */
  value(name: string): Json | undefined {
    if (name === "id") return this.id;
    if (name === "$author") return authorOf(this, this.origin.author);
    if (name === "$created") return this.createdMs;
    if (name === "$updated") return this.updatedMs;
    const elements = this.sets.get(name);
    if (elements !== undefined) return (valueOf(`[${elements.join()}]`) as Json[]).sort(compareValues);
    const content = this.fields.get(name)?.content;
    return content !== undefined && isValue(content) ? valueOf(content) : undefined;
  }

  /** Returns false if the row is cropped here. */
  #add(name: Uint8Array, register: Register): boolean {
    const kind = String.fromCharCode(name[0]!);
    if (kind === EXISTENCE) this.#existence = register;
    else if (kind === BIRTH) this.#birth = register;
    else if (!this.#takes(name.length - 1, register.shown.value?.length ?? 0)) return false;
    else this.fields.set(decodeUtf8(name, 1), { content: contentOf(register.shown), register });
    return true;
  }

  /** Adds the cells after a key. Returns whether elements follow them. */
  #addLoose(registers: RegisterReader, gt: Uint8Array): boolean {
    for (const [key, register] of rangeRegisters(registers, { gt, lt: rangeUnder(rowKey(this)).lt })) {
      if (isElementKey(key)) return true;
      if (!this.#add(key.subarray(cellNameStart(gt)), register)) break;
    }
    return false;
  }

  #addElements(keys: Iterable<readonly [Uint8Array, Uint8Array]>, fieldAt: number): void {
    for (const [key] of keys) {
      const fieldBytes = key.indexOf(0, fieldAt) - fieldAt;
      if (!this.#takes(fieldBytes, key.length - fieldAt - fieldBytes - 1)) return;
      const [field = "", element = ""] = decodeUtf8(key, fieldAt).split("\0");
      const elements = this.sets.get(field);
      if (elements === undefined) this.sets.set(field, [element]);
      else elements.push(element);
    }
  }

  /** A reply has the name twice, and once perhaps with escapes. */
  #takes(nameBytes: number, contentBytes: number): boolean {
    const weight = this.#weight + ENTRY_WEIGHT + 3 * nameBytes + contentBytes;
    this.#weight = Math.min(weight, READ_WEIGHT_MAX + 1);
    if (this.isCropped) return false;
    this.#bytes += nameBytes + contentBytes;
    this.#entryCount += 1;
    return true;
  }
}

/** Returns the heads of a field whose contents differ, the shown one first. */
export function versionsOf(read: StateReader, row: RowName, field: string): StoredVersion[] {
  const versions = new Map<string, StoredVersion>();
  for (const head of readHeads(readCells(read), cellKey(row, cellName({ field })), VERSION_COUNT_MAX)) {
    const content = contentOf(head);
    if (!versions.has(content)) versions.set(content, { head, content });
  }
  return [...versions.values()];
}

/** The first six bytes of an id are its milliseconds. */
export function timeOf(id: IntentionId): number {
  let ms = 0;
  for (let at = 0; at < 6; at++) ms = ms * 256 + id[at]!;
  return ms;
}
