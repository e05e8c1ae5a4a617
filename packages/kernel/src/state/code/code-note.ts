/**
 * The row `code` of `meta`, which says whose results the state of a user's type shows (formats.md). Core.
 * The cursor has the schema and the layout. This row adds the build, because code can change without either.
 */
import { utf8 } from "@lattice/model";
import type { Table, TableReader } from "@lattice/storage";
import type { StoreType } from "@lattice/store";
import { isBuiltIn } from "../../base/is-built-in.ts";
import { MissingType } from "../missing-type.ts";

const KEY = utf8("code");
/** No build has this note, so each opening checks the code again. */
export const DIFFERS = "differs";

/** Returns the note of a state with the results of this code. Undefined if the type is not a user's, and has no note. */
export function noteOf(type: StoreType): string | undefined {
  return isBuiltIn(type) || type instanceof MissingType ? undefined : `build ${type.build?.id ?? ""}`;
}

/** Undefined in a state of release 0.6. */
export function readNote(meta: TableReader): string | undefined {
  const row = meta.get(KEY);
  return row && new TextDecoder().decode(row);
}

export function putNote(meta: Table, note: string | undefined): void {
  if (note !== undefined) meta.put(KEY, utf8(note));
}
