/** Which keys a search reads, and which of them it shows. Core; no I/O. */
import { compareBytes, equalBytes, LatticeError } from "@lattice/model";
import { damagedState } from "@lattice/store";
import { SORTED_FILE_COUNT_MAX } from "../limits.ts";
import type { Register } from "../registers/read-registers.ts";
import type { RegisterReader } from "../registers/register-tables.ts";

export interface Bounds {
  readonly gte?: Uint8Array;
  readonly lt?: Uint8Array;
}

export type StoredRows = Iterable<readonly [key: Uint8Array, stored: Uint8Array]>;

export interface Filter {
  /** Returns a reader of candidates in the order of their keys. It is valid until the state changes. */
  readonly open: (registers: RegisterReader) => (bounds: Bounds) => StoredRows;
  readonly accepts: (register: Register) => boolean;
}

export function filterOf(only: string): Filter {
  switch (only) {
    case "":
      return { open: allRows, accepts: ({ shown }) => shown.value !== undefined };
    case "conflicts":
      return { open: indexedBy("conflicts"), accepts: ({ conflicted }) => conflicted };
    case "deleted":
      return { open: indexedBy("removed"), accepts: ({ shown }) => shown.value === undefined };
    case "files":
      return { open: fileRows, accepts: ({ shown }) => shown.file !== undefined };
    default:
      throw new LatticeError("invalid-argument", "`only` must be conflicts, files or deleted");
  }
}

function allRows({ rows }: RegisterReader): (bounds: Bounds) => StoredRows {
  return (bounds) => rows.range(bounds);
}

function indexedBy(index: "conflicts" | "removed"): Filter["open"] {
  return (registers) =>
    function* (bounds) {
      for (const [key] of registers[index].range(bounds)) yield [key, rowOf(registers, key)];
    };
}

function fileRows(registers: RegisterReader): (bounds: Bounds) => StoredRows {
  if (registers.files.count() > SORTED_FILE_COUNT_MAX) return allRows(registers);
  const keys = Array.from(registers.files.range(), ([, key]) => key)
    .sort(compareBytes)
    .filter((key, at, all) => at === 0 || !equalBytes(key, all[at - 1]!));
  return function* ({ gte, lt }) {
    for (const key of keys) {
      if (lt !== undefined && compareBytes(key, lt) >= 0) return;
      if (gte === undefined || compareBytes(key, gte) >= 0) yield [key, rowOf(registers, key)];
    }
  };
}

function rowOf({ rows }: RegisterReader, key: Uint8Array): Uint8Array {
  const stored = rows.get(key);
  if (stored === undefined) throw damagedState("an index refers to a missing key");
  return stored;
}
