/**
 * Storage of an import, in the meta table.
 *
 *   import                    → `ImportState`
 *   import/ ‖ kind u8 ‖ key   → a staged lease, user or role
 */
import { concatBytes, utf8 } from "@lattice/model";
import type { Table, TableReader } from "@lattice/storage";
import { ImportState, Phase, type StagedRow } from "../../gen/lattice/cluster/v1/import.ts";

const STATE = utf8("import");
const STAGED = { gte: utf8("import/"), lt: utf8("import0") };

export function readImport(meta: TableReader): ImportState {
  return ImportState.fromBinary(meta.get(STATE) ?? new Uint8Array());
}

export function writeImport(meta: Table, state: ImportState): void {
  meta.put(STATE, ImportState.toBinary(state));
}

export function isUnderWay({ phase }: ImportState): boolean {
  return phase === Phase.COPYING || phase === Phase.FOLLOWING;
}

export function stageRow(meta: Table, { kind, key, value }: StagedRow): void {
  meta.put(concatBytes(STAGED.gte, Uint8Array.of(kind), key), value);
}

/** Deletes the staged rows and returns them. */
export function takeStaged(meta: Table): StagedRow[] {
  const at = STAGED.gte.length;
  return [...meta.range(STAGED)].map(([path, value]) => {
    meta.delete(path);
    return { kind: path[at]!, key: path.subarray(at + 1), value };
  });
}
