/** A table as a map from texts to JSON. Core. */
import { APPLIED_DEPTH_MAX, compareBytes, LatticeError, utf8 } from "@lattice/model";
import { damagedState } from "../damaged-state.ts";
import { Refusal, type StateTable, type StateTableReader } from "../state.ts";
import { sortedJson } from "./json-text.ts";
import { strangerIn, tooDeep } from "./validate.ts";

/** Values are copies, so a change counts only after `set`. */
export interface JsonStateReader<Row = any> {
  get(key: string): Row | undefined;
  /** Returns the entries whose keys start with `prefix`, in the order of their keys. */
  entries(prefix?: string): [key: string, value: Row][];
}

export interface JsonState<Row = any> extends JsonStateReader<Row> {
  set(key: string, value: Row): void;
  delete(key: string): void;
}

const KEY_BYTES_MAX = 4 << 10;
const ROW_BYTES_MAX = 1 << 20;
const decoder = /* @__PURE__ */ new TextDecoder();

/** Without a table, the state is empty. */
export function jsonReader(table: Pick<StateTableReader, "get" | "range"> | undefined): JsonStateReader {
  return {
    get(key) {
      const row = keyOf(key).length > KEY_BYTES_MAX ? undefined : table?.get(keyOf(key));
      return row && decodeRow(row);
    },
    entries(prefix = "") {
      const gte = keyOf(prefix);
      if (table === undefined || gte.length > KEY_BYTES_MAX) return [];
      // UTF-8 never has the byte 0xff.
      return Array.from(table.range({ gte, lt: Uint8Array.of(...gte, 0xff) }), decodeEntry);
    },
  };
}

export function jsonState(table: Omit<StateTable, "has" | "count">): JsonState {
  return {
    ...jsonReader(table),
    set: (key, value) => table.put(keyOf(key), encodeRow(key, value)),
    delete: (key) => void (keyOf(key).length <= KEY_BYTES_MAX && table.delete(keyOf(key))),
  };
}

/** Returns a state that keeps its changes to itself. */
export function draftOf(base: JsonStateReader): JsonState {
  const changes = new Map<string, Uint8Array | undefined>();
  const get = (key: string): unknown =>
    changes.has(key) ? changes.get(key) && decodeRow(changes.get(key)!) : base.get(key);
  return {
    get,
    entries: (prefix = "") =>
      [...new Set([...base.entries(prefix).map(([key]) => key), ...changes.keys()])]
        .map((key): [string, unknown] => [key, get(key)])
        .filter(([key, value]) => key.startsWith(prefix) && value !== undefined)
        .sort(([a], [b]) => compareBytes(keyOf(a), keyOf(b))),
    set: (key, value) => void changes.set(key, encodeRow(key, value)),
    delete: (key) => void changes.set(key, undefined),
  };
}

export function decodeEntry([key, row]: readonly [Uint8Array, Uint8Array]): [string, any] {
  return [decoder.decode(key).slice(1), decodeRow(row)];
}

/** A table has no empty key. */
function keyOf(key: string): Uint8Array {
  return utf8(`:${key}`);
}

function encodeRow(key: string, value: unknown): Uint8Array {
  if (strangerIn(value) !== undefined)
    throw new Refusal(
      "the state can hold only JSON: set a text, a finite number, a boolean, null, an array or a plain object",
    );
  // Nodes add the fields of an object in different orders, and must still have the same bytes.
  const row = utf8(sortedJson(value));
  assertApplicable(value, row.length);
  if (keyOf(key).length > KEY_BYTES_MAX || row.length > ROW_BYTES_MAX)
    throw new Refusal("the entry is too large: keep keys below 4 KiB, and values below 1 MiB");
  return row;
}

/** Throws if a value, whose JSON has this length, is too deep to count on any node. */
export function assertApplicable(value: unknown, length: number): void {
  // Each level takes two brackets.
  const excess = length > 2 * APPLIED_DEPTH_MAX ? tooDeep(value, APPLIED_DEPTH_MAX) : undefined;
  // The state records the words of a `Refusal`. Nodes without this limit record none, because their stack overflows.
  if (excess !== undefined) throw new LatticeError("too-large", `invalid value: ${excess.problem}`);
}

function decodeRow(row: Uint8Array): unknown {
  try {
    return JSON.parse(decoder.decode(row));
  } catch (error) {
    throw damagedState("a value is not JSON", error);
  }
}
