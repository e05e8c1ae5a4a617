/**
 * Commands. They submit before their first `await`, so the heads that they read are current.
 */
import { isConflicted, readHeads, readRegister } from "./registers/read-registers.ts";
import { readRegisters } from "./registers/register-tables.ts";
import type { Head } from "./registers/head.ts";
import { LatticeError } from "@lattice/model";
import type { CommandContext } from "@lattice/store";
import { checkFile, checkKey, checkValue, checkWrites } from "./check-request.ts";
import { areEqual, checkCondition, chooseHead } from "./choose-head.ts";
import { contentFields, REMOVAL, type Content } from "./content.ts";
import { formatBytes } from "./format-bytes.ts";
import type {
  BatchRequest,
  DeleteRequest,
  KvOp,
  KvWrite,
  PutRequest,
  ResolveRequest,
  Write,
} from "./gen/lattice/kvstore/v1/kvstore.ts";
import { KEYS, latestWrites } from "./kv-op.ts";
import { HEAD_COUNT_MAX } from "./limits.ts";

type Context = CommandContext<KvOp>;

/** Empty if there was nothing to write. */
interface Written {
  readonly hash: Uint8Array;
}

export function put(context: Context, request: PutRequest): Promise<Written> {
  const { key, value } = request;
  checkKey(key);
  checkValue(key, value);
  checkFile(key, request);
  const heads = headsOf(context, key);
  checkCondition({ key, heads }, request.if);
  return submit(context, [replace(key, heads, request)]);
}

export function remove(context: Context, request: DeleteRequest): Promise<Written> {
  const { key } = request;
  checkKey(key);
  const heads = headsOf(context, key);
  checkCondition({ key, heads }, request.if);
  return submit(context, isGone(heads) ? [] : [replace(key, heads, REMOVAL)]);
}

export function batch(context: Context, request: BatchRequest): Promise<Written> {
  if (request.writes.length === 0) {
    throw new LatticeError("invalid-argument", "the batch is empty");
  }
  for (const write of request.writes) checkBatchWrite(write);
  const writes: KvWrite[] = [];
  for (const write of latestWrites(request.writes)) {
    const heads = headsOf(context, write.key);
    if (!write.delete) writes.push(replace(write.key, heads, write));
    else if (!isGone(heads)) writes.push(replace(write.key, heads, REMOVAL));
  }
  return submit(context, writes);
}

export function resolve(context: Context, request: ResolveRequest): Promise<Written> {
  const { key, head, value } = request;
  checkKey(key);
  if ((head === "") === (value === undefined)) {
    throw new LatticeError("invalid-argument", "give either the value to keep or a new one");
  }
  if (value !== undefined) checkValue(key, value);
  const heads = headsOf(context, key);
  if (!isConflicted(readRegister(readRegisters(context.read, KEYS), key))) {
    throw new LatticeError("failed-precondition", `${formatBytes(key)} has no conflict to resolve`);
  }
  const kept = value === undefined ? chooseHead({ key, heads }, head) : { value };
  return submit(context, [replace(key, heads, kept)]);
}

function checkBatchWrite(write: Write): void {
  checkKey(write.key);
  checkValue(write.key, write.value);
  checkFile(write.key, write);
  if (write.delete && (write.value.length > 0 || write.file !== undefined)) {
    throw new LatticeError(
      "invalid-argument",
      `the batch both sets and removes ${formatBytes(write.key)} in one write`,
    );
  }
}

function headsOf(context: Context, key: Uint8Array): readonly Head[] {
  return readHeads(readRegisters(context.read, KEYS), key, HEAD_COUNT_MAX);
}

function isGone(heads: readonly Head[]): boolean {
  return heads[0]?.value === undefined && areEqual(heads);
}

function replace(key: Uint8Array, heads: readonly Head[], { value, file }: Content): KvWrite {
  const supersedes = heads.map((head) => head.id);
  if (file !== undefined) return { key, ...contentFields({ file }), supersedes };
  return value === undefined ? { key, supersedes } : { key, value, supersedes };
}

async function submit(context: Context, writes: KvWrite[]): Promise<Written> {
  if (writes.length === 0) return { hash: new Uint8Array() };
  checkWrites(writes);
  if (writes.every(({ supersedes }) => supersedes.length < HEAD_COUNT_MAX))
    return { hash: (await context.submit({ writes })).hash };
  const merges = writes.flatMap((write) => mergeHeads(context, write));
  const last = writes.map((write) => supersedeAll(context, write));
  const [{ hash }] = await Promise.all([context.submit({ writes: last }), ...merges]);
  return { hash };
}

/**
 * A write can supersede at most `HEAD_COUNT_MAX` heads. If a key has more, removals first merge heads that
 * readers do not see, so that the write leaves a single head.
 */
function mergeHeads(context: Context, { key, supersedes }: KvWrite): Promise<unknown>[] {
  if (supersedes.length < HEAD_COUNT_MAX) return [];
  const { loserCount } = readRegister(readRegisters(context.read, KEYS), key)!;
  const merges: Promise<unknown>[] = [];
  for (let left = loserCount + 1; left > HEAD_COUNT_MAX; left -= HEAD_COUNT_MAX - 2) {
    const [, ...hidden] = headsOf(context, key);
    merges.push(context.submit({ writes: [replace(key, hidden, REMOVAL)] }));
  }
  return merges;
}

function supersedeAll(context: Context, write: KvWrite): KvWrite {
  return replace(write.key, headsOf(context, write.key), write);
}
