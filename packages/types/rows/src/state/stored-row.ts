/** Reads a row from its registers. Queries, indexes and replies all use this one view, so they agree. Core; no I/O. */
import {
  rangeRegisters,
  readHeads,
  readRegisters,
  type Head,
  type Register,
} from "@lattice/kvstore/internal";
import type { IntentionId } from "@lattice/model";
import type { StateReader } from "@lattice/store";
import { ENTRY_WEIGHT, READ_WEIGHT_MAX, VERSION_COUNT_MAX } from "../limits.ts";
import { compareValues, type Json } from "../query.ts";
import { contentOf, isValue, valueOf } from "./content.ts";
import {
  below,
  BIRTH,
  cellKey,
  cellOf,
  CELLS,
  ELEMENT,
  ELEMENTS,
  EXISTENCE,
  rowKey,
  rowNameOf,
  textOf,
  type RowName,
} from "./keys.ts";

export interface StoredField {
  readonly content: string;
  readonly register: Register;
}

export interface StoredVersion {
  readonly head: Head;
  readonly content: string;
}

export type Cell = readonly [key: Uint8Array, register: Register];

/** A row that exists, is deleted, or was never written. */
export class StoredRow implements RowName {
  readonly table: string;
  readonly id: string;
  /** Undefined if the row was never written. */
  readonly existence: Register | undefined;
  /** Also undefined if a revocation has cut the insertion, and another member has edited the row. */
  readonly birth: Register | undefined;
  /** Includes removed fields. A set with elements hides a field of the same name. */
  readonly fields = new Map<string, StoredField>();
  /** The JSON of the elements. */
  readonly sets = new Map<string, string[]>();
  /** Of its names, values and elements. */
  #bytes = 0;
  #entryCount = 0;
  #weight = 0;

  /** `cells` saves reading the registers, if the caller has all of them in order. */
  constructor(read: StateReader, { table, id }: RowName, cells?: readonly Cell[]) {
    this.table = table;
    this.id = id;
    const range = below(rowKey(this));
    const cellAt = range.gte.length;
    for (const [key, register] of cells ?? rangeRegisters(readRegisters(read, CELLS), range)) {
      const kind = String.fromCharCode(key[cellAt]!);
      if (kind === EXISTENCE) this.existence = register;
      else if (kind === BIRTH) this.birth = register;
      else if (kind === ELEMENT) {
        this.#readElements(read.table(ELEMENTS).range(range), cellAt + 1);
        break;
      } else if (this.#takes(key.length - cellAt - 1, register.shown.value?.length ?? 0))
        this.fields.set(textOf(key, cellAt + 1), { content: contentOf(register.shown), register });
      else break;
    }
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
    return 10 + Math.ceil(this.#weight / 64);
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

  /** Returns what queries see of a field, `id`, `$created` or `$updated`. They do not see files and rich texts. */
  value(name: string): Json | undefined {
    if (name === "id") return this.id;
    if (name === "$created") return this.createdMs;
    if (name === "$updated") return this.updatedMs;
    const elements = this.sets.get(name);
    if (elements !== undefined) return (valueOf(`[${elements.join()}]`) as Json[]).sort(compareValues);
    const content = this.fields.get(name)?.content;
    return content !== undefined && isValue(content) ? valueOf(content) : undefined;
  }

  #readElements(keys: Iterable<readonly [Uint8Array, Uint8Array]>, fieldAt: number): void {
    for (const [key] of keys) {
      const fieldBytes = key.indexOf(0, fieldAt) - fieldAt;
      if (!this.#takes(fieldBytes, key.length - fieldAt - fieldBytes - 1)) return;
      const [field = "", element = ""] = textOf(key, fieldAt).split("\0");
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

/** Cheaper than reading the row. */
export function isWritten(read: StateReader, row: RowName): boolean {
  return read.table(CELLS).has(cellKey(row, EXISTENCE));
}

/** Yields the rows that were ever written, deleted ones too, in the order of their keys. It keeps no range open. */
export function* allRows(read: StateReader, from?: Uint8Array): Iterable<StoredRow> {
  for (let gte = from; ;) {
    const [first] = read.table(CELLS).range({ ...(gte && { gte }), limit: 1 });
    if (first === undefined) return;
    const name = rowNameOf(textOf(first[0]));
    gte = below(rowKey(name)).lt;
    yield new StoredRow(read, name);
  }
}

/** Returns the heads of a field whose contents differ, the shown one first. */
export function versionsOf(read: StateReader, row: RowName, field: string): StoredVersion[] {
  const versions = new Map<string, StoredVersion>();
  for (const head of readHeads(
    readRegisters(read, CELLS),
    cellKey(row, cellOf({ field })),
    VERSION_COUNT_MAX,
  )) {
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
