/** The ops of core:kvstore. Core; no I/O. */
import { applyCutWrite, applyWrite, refusalOfWrite } from "./registers/registers.ts";
import { takeBackWrite, type AppliedWrite } from "./registers/take-back.ts";
import { compareHeads } from "./registers/head.ts";
import { isConflicted, type Register } from "./registers/read-registers.ts";
import { openRegisters } from "./registers/register-tables.ts";
import { bytesKey, isFileRef, type IntentionId } from "@lattice/model";
import { Refusal, type AppliedOp, type Effect, type Op, type StateTx } from "@lattice/store";
import type { KvOp, KvWrite } from "./gen/lattice/kvstore/v1/kvstore.ts";
import { KEY_BYTES_MAX, VALUE_BYTES_MAX } from "./limits.ts";

/** Name of the registers and their first table. */
export const KEYS = "keys";

/** A key whose visible value changed, or whose conflict started or ended. */
export interface KvEvent {
  readonly key: Uint8Array;
  readonly register: Register;
}

/** Why an op is rejected; undefined if it is valid. Takes untrusted input; depends only on the op. */
export function refusalOfOp(op: Pick<Op<KvOp>, "id" | "payload">): string | undefined {
  if (op.payload.writes.length === 0) return "it writes nothing";
  for (const { key, value, file, supersedes } of op.payload.writes) {
    if (key.length === 0) return "a key is empty";
    if (key.length > KEY_BYTES_MAX)
      return `a key has ${key.length} bytes; at most ${KEY_BYTES_MAX} are allowed`;
    if (value !== undefined && value.length > VALUE_BYTES_MAX) {
      return `a value has ${value.length} bytes; at most ${VALUE_BYTES_MAX} are allowed`;
    }
    if (file !== undefined && (value?.length !== 0 || !isFileRef(file))) return "a file is invalid";
    const refusal = refusalOfWrite({ id: op.id, supersedes });
    if (refusal !== undefined) return refusal;
  }
  return undefined;
}

export function applyOp(tx: StateTx, op: Op<KvOp>): readonly KvEvent[] {
  return applyWrites(tx, op, applyWrite);
}

export function applyCutOp(tx: StateTx, op: Op<KvOp>): readonly KvEvent[] {
  return applyWrites(tx, op, applyCutWrite);
}

function applyWrites(tx: StateTx, op: Op<KvOp>, apply: typeof applyWrite): readonly KvEvent[] {
  const refusal = refusalOfOp(op);
  if (refusal !== undefined) throw new Refusal(refusal);
  const registers = openRegisters(tx, KEYS);
  const events: KvEvent[] = [];
  for (const { key, value, file, supersedes } of latestWrites(op.payload.writes)) {
    const change = apply(registers, key, { id: op.id, author: op.author, value, file, supersedes });
    if (change.after !== undefined && isVisible(change.before, change.after))
      events.push({ key, register: change.after });
  }
  return events;
}

export function undoOp(
  tx: StateTx,
  op: AppliedOp<KvOp>,
  applied: (id: IntentionId) => AppliedOp<KvOp> | undefined,
): void {
  const registers = openRegisters(tx, KEYS);
  // A batch often supersedes another one, which is then decoded once.
  const earlier = new Map<string, ReadonlyMap<string, AppliedWrite>>();
  const writesAt = (id: IntentionId): ReadonlyMap<string, AppliedWrite> => {
    if (!earlier.has(bytesKey(id))) earlier.set(bytesKey(id), writesByKey(applied(id)));
    return earlier.get(bytesKey(id))!;
  };
  for (const [name, write] of writesByKey(op))
    takeBackWrite(registers, write.key, { write, find: (id) => writesAt(id).get(name) });
}

function writesByKey(
  op: AppliedOp<KvOp> | undefined,
): Map<string, AppliedWrite & { readonly key: Uint8Array }> {
  if (op === undefined) return new Map();
  const { id, author, isCut, payload } = op;
  return new Map(
    payload.writes.map(({ key, value, file, supersedes }) => [
      bytesKey(key),
      { id, author, isCut, key, value, file, supersedes },
    ]),
  );
}

/** Without this, redated writes of one author to one key would conflict with each other. */
export function replaceIds({ writes }: KvOp, newIdOf: (id: Uint8Array) => Uint8Array): KvOp {
  return { writes: writes.map((write) => ({ ...write, supersedes: write.supersedes.map(newIdOf) })) };
}

export function describeOp({ writes }: KvOp): Effect[] {
  return latestWrites(writes).map(({ key, value, supersedes }) => ({
    action: value === undefined ? "deleted" : supersedes.length === 0 ? "added" : "changed",
    subject: key,
  }));
}

export function namesFile({ writes }: KvOp): boolean {
  return writes.some(({ file }) => file !== undefined);
}

/** Keeps only the last write of each key. */
export function latestWrites<Write extends Pick<KvWrite, "key">>(writes: readonly Write[]): readonly Write[] {
  if (writes.length < 2) return writes;
  const latest = new Map<string, Write>();
  for (const write of writes) latest.set(bytesKey(write.key), write);
  return latest.size === writes.length ? writes : [...latest.values()];
}

function isVisible(before: Register | undefined, after: Register): boolean {
  if (isConflicted(before) !== isConflicted(after)) return true;
  if (before?.shown.value === undefined && after.shown.value === undefined) return false;
  return before === undefined || compareHeads(before.shown, after.shown) !== 0;
}
