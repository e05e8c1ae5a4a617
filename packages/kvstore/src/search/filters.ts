/** Which keys a search reads, and which of them it shows. Core; no I/O. */
import { isText, LatticeError } from "@lattice/model";
import { damagedState } from "@lattice/store";
import type { Register } from "../registers/read-registers.ts";
import type { RegisterReader } from "../registers/register-tables.ts";

const decoder = /* @__PURE__ */ new TextDecoder();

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
      return { open: allRows, accepts: isFile };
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

/** A small upload is stored as a value, but people still look for it among the files. */
function isFile({ shown: { file, value } }: Register): boolean {
  return file !== undefined || (value !== undefined && !isText(decoder.decode(value)));
}

function rowOf({ rows }: RegisterReader, key: Uint8Array): Uint8Array {
  const stored = rows.get(key);
  if (stored === undefined) throw damagedState("an index refers to a missing key");
  return stored;
}
