/** The part of the index of values that belongs to one field. Core; no I/O. */
import { bytesFromKey, bytesKey } from "@lattice/model";
import type { StateReader } from "@lattice/store";
import type { Condition, Json, Operators } from "../query.ts";
import { kindsOf, rowCount } from "../state/catalog.ts";
import { VALUES, valuesOf } from "../state/indexes.ts";
import { decodeUnits, encodeUnits, RANK, sortKey } from "../state/sort-key.ts";
import { BUILT_IN_FIELDS } from "./selection.ts";

/** Keys within a field: a sort key, a zero and an id. */
export type Span = readonly [gte: string, lt: string];

export interface Entry {
  readonly key: string;
  readonly id: string;
}

/** The entries that may meet a condition. */
export interface Narrowing {
  /** In order, and without overlaps. */
  readonly spans: readonly Span[];
  /** Set if the spans are those of single sort keys. */
  readonly keys?: readonly string[];
}

/** Has each row with a value once. */
export const ALL_VALUES: Span = [RANK.null, RANK.element];

const BATCH_COUNT = 64;

export function spanOf(key: string): Span {
  return [`${key}\0`, `${key}\x01`];
}

export function overlap(spans: readonly Span[], [gte, lt]: Span): Span[] {
  return spans
    .map(([from, to]): Span => [from > gte ? from : gte, to < lt ? to : lt])
    .filter(([from, to]) => from < to);
}

export class FieldIndex {
  /** The rows that have no value for the field. */
  readonly missingCount: number = 0;
  readonly #read: StateReader;
  readonly #start: string;
  /** The elements of arrays are not in the index, unlike those of sets. */
  readonly #hasArrays: boolean = false;

  constructor(read: StateReader, { table, field }: { readonly table: string; readonly field: string }) {
    this.#read = read;
    this.#start = valuesOf(table, field);
    if (BUILT_IN_FIELDS.includes(field)) return;
    const kinds = kindsOf(read, table, field);
    this.#hasArrays = kinds.has("array");
    this.missingCount = rowCount(read, table);
    for (const [kind, count] of kinds) if (kind !== "file" && kind !== "text") this.missingCount -= count;
  }

  has(key: string, id: string): boolean {
    return this.#read.table(VALUES).has(bytesFromKey(`${this.#start}${key}\0${encodeUnits(id)}`));
  }

  /** Keeps no range open, so the caller may pause between entries. */
  *entries(spans: readonly Span[], reverse = false): Iterable<Entry> {
    for (let [gte, lt] of reverse ? spans.toReversed() : spans) {
      while (gte < lt) {
        const range = {
          gte: bytesFromKey(this.#start + gte),
          lt: bytesFromKey(this.#start + lt),
          reverse,
          limit: BATCH_COUNT,
        };
        const batch = Array.from(this.#read.table(VALUES).range(range), ([key]) =>
          bytesKey(key).slice(this.#start.length),
        );
        for (const entry of batch) {
          const at = entry.lastIndexOf("\0");
          yield { key: entry.slice(0, at), id: decodeUnits(entry.slice(at + 1)) };
        }
        if (batch.length < BATCH_COUNT) break;
        if (reverse) lt = batch.at(-1)!;
        else gte = `${batch.at(-1)!}\0`;
      }
    }
  }

  /** Undefined if the index does not help. It says nothing about the rows that lack the field. */
  narrow(condition: Condition): Narrowing | undefined {
    const operators: Operators =
      typeof condition === "object" && condition !== null ? condition : { in: [condition] };
    const { in: among, has, gt, gte, lt, lte } = operators;
    if (among !== undefined) return atKeys([...new Set(among.map(sortKey))].sort());
    if (has !== undefined) return this.#hasArrays ? undefined : atKeys([RANK.element + sortKey(has)]);
    const [lower, upper] = [gt ?? gte, lt ?? lte];
    const bound: Json | undefined = lower ?? upper;
    if (bound === undefined) return undefined;
    const ofType: Span = typeof bound === "number" ? [RANK.number, RANK.string] : [RANK.string, RANK.other];
    const from = lower === undefined ? ofType[0] : spanOf(sortKey(lower))[0];
    return { spans: overlap([ofType], [from, upper === undefined ? ofType[1] : spanOf(sortKey(upper))[1]]) };
  }
}

function atKeys(keys: readonly string[]): Narrowing {
  return { keys, spans: keys.map(spanOf) };
}
