/**
 * Writes the present state as new ops, for `store copy`. Core; no I/O.
 *
 * Each head of a key goes into another op and supersedes nothing, so a conflict stays a conflict. The shown head comes
 * last, so it is shown again.
 */
import { ID_BYTES, type StateReader } from "@lattice/store";
import { contentFields } from "./content.ts";
import type { KvOp, KvWrite } from "./gen/lattice/kvstore/v1/kvstore.ts";
import { KEYS } from "./kv-op.ts";
import { BATCH_BYTES_MAX, FILE_FIELD_BYTES, RECREATE_KEY_COUNT, WRITE_OVERHEAD_BYTES } from "./limits.ts";
import { rangeRegisters, readHeads } from "./registers/read-registers.ts";
import { readRegisters } from "./registers/register-tables.ts";

export function recreate(read: StateReader): Iterable<KvOp> {
  return inOps(writesByKey(read));
}

function* writesByKey(read: StateReader): Iterable<KvWrite[]> {
  const registers = readRegisters(read, KEYS);
  for (const [key, { shown, loserCount }] of rangeRegisters(registers, {})) {
    if (shown.value === undefined) continue;
    const heads = loserCount === 0 ? [shown] : readHeads(registers, key, Infinity);
    yield heads.map((head): KvWrite => ({ key, ...contentFields(head), supersedes: [] }));
  }
}

/** Takes the writes of each key, with the one to show first. */
export function* inOps(keys: Iterable<readonly KvWrite[]>): Iterable<KvOp> {
  /** The first op has the shown heads of some keys, the second the next heads of those that have one, and so on. */
  let ops: KvOp[] = [];
  let bytes = 0;
  for (const writes of keys) {
    const keyBytes = writes.reduce((sum, write) => sum + bytesOf(write), 0);
    if (bytes + keyBytes > BATCH_BYTES_MAX || ops[0]?.writes.length === RECREATE_KEY_COUNT) {
      yield* ops.toReversed();
      ops = [];
      bytes = 0;
    }
    for (const [at, write] of writes.entries()) (ops[at] ??= { writes: [] }).writes.push(write);
    bytes += keyBytes;
  }
  yield* ops.toReversed();
}

function bytesOf({ key, value, file, supersedes }: KvWrite): number {
  const contentBytes = file === undefined ? (value?.length ?? 0) : FILE_FIELD_BYTES;
  // The tag and the length of an id take two bytes.
  return WRITE_OVERHEAD_BYTES + key.length + contentBytes + supersedes.length * (ID_BYTES + 2);
}
