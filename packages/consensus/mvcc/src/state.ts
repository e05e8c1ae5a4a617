/** The state of a key space apart from its keys and leases. */
import { readSeqBe, writeU64be } from "@lattice/model";
import type { Table, TableReader } from "@lattice/storage";

export interface State {
  /** The revision of the last change. It starts at 1, like in etcd. */
  readonly revision: number;
  /** -1 before the first compaction. */
  readonly compactRevision: number;
  /** Where the removal of compacted changes continues. */
  readonly sweepMain: number;
  readonly sweepSub: number;
  readonly isSweeping: boolean;
  /** The last block of the history; both are 0 if there is none. */
  readonly tailMain: number;
  readonly tailSub: number;
}

export const FIRST_STATE: State = {
  revision: 1,
  compactRevision: -1,
  sweepMain: 0,
  sweepSub: 0,
  isSweeping: false,
  tailMain: 0,
  tailSub: 0,
};

const KEY = Uint8Array.of(0);
const FIELD_BYTES = 8;

export function readState(table: TableReader): State {
  const bytes = table.get(KEY);
  if (bytes === undefined) return FIRST_STATE;
  const field = (index: number): number => readSeqBe(bytes, index * FIELD_BYTES);
  return {
    revision: field(0),
    compactRevision: field(1) - 1,
    sweepMain: field(2),
    sweepSub: field(3),
    isSweeping: field(4) === 1,
    tailMain: field(5),
    tailSub: field(6),
  };
}

export function writeState(table: Table, state: State): void {
  const fields = [
    state.revision,
    state.compactRevision + 1,
    state.sweepMain,
    state.sweepSub,
    Number(state.isSweeping),
    state.tailMain,
    state.tailSub,
  ];
  const bytes = new Uint8Array(fields.length * FIELD_BYTES);
  fields.forEach((field, index) => writeU64be(bytes, field, index * FIELD_BYTES));
  table.put(KEY, bytes);
}
