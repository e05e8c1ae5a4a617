/** Generates writes in a form that a file can hold, and replays them. A replay needs neither generators nor a seed. */
import { fromHex, hlcFromMs, sha256, toHex, utf8, type IntentionId } from "@lattice/model";
import { isJsonStoreType, type StoreType } from "@lattice/store";
import * as fc from "fast-check";
import { authorNamed } from "../../fakes/named-keys.ts";
import { RECORDED_COUNTS } from "../../limits.ts";
import { composeOp, withSchema, type MemoryOp, type OpRole } from "../memory-op.ts";
import { MemoryReplica } from "../memory-replica.ts";
import { opDag, writeOps } from "../op-dag.ts";
import type { StoreUnderTest } from "../store-under-test.ts";

export interface RecordedHistory {
  /** The hash of all rows after the writes, without indexes. */
  readonly digest: string;
  readonly writes: readonly RecordedWrite[];
}

export interface RecordedWrite {
  readonly version: number;
  /** The operation of a JSON type, or the payload of another type in hex. */
  readonly op: unknown;
  readonly author: string;
  readonly role: OpRole;
  readonly seq: number;
  readonly timeMs: number;
  /** The positions of the latest writes that the author had seen. */
  readonly after: readonly number[];
  /** The reason, if the write is refused at the end of its history. */
  readonly refused?: string | undefined;
}

export interface Replayed extends RecordedHistory {
  /** Undefined unless it is a JSON type. */
  readonly read: unknown;
}

/** Most writes are those of writers, because limits usually hold for them. */
const anyRole: fc.Arbitrary<OpRole> = fc.oneof(
  { weight: 7, arbitrary: fc.constant<OpRole>("writer") },
  { weight: 3, arbitrary: fc.constantFrom<OpRole>("admin", "owner", "cut") },
);

/** Returns the writes of several histories, without their results. */
export async function generateHistories(under: StoreUnderTest): Promise<RecordedWrite[][]> {
  const { seed = 0 } = under;
  return await Promise.all(RECORDED_COUNTS.map((count, at) => generateHistory(under, count, seed + at)));
}

async function generateHistory(under: StoreUnderTest, count: number, seed: number): Promise<RecordedWrite[]> {
  const { type } = under;
  const cases = fc.record({
    nodes: opDag(under, { hostileOfTen: 0, countMin: count, countMax: count }),
    roles: fc.array(anyRole, { minLength: count, maxLength: count }),
  });
  // Version 4 of fast-check returns the samples, and version 5 returns a promise of them.
  const samples = await Promise.resolve(fc.sample(fc.noBias(cases), { numRuns: 1, seed }));
  const { nodes, roles } = samples[0]!;
  const ops = writeOps(type, nodes);
  return nodes.map(({ index, author, seq, timeMs, parents }) => {
    const { op, bytes } = ops[index]!;
    const written: unknown = isJsonStoreType(type) ? JSON.parse(op.payload.op) : toHex(bytes);
    return { version: op.schema!, op: written, author, role: roles[index]!, seq, timeMs, after: parents };
  });
}

/** Applies the writes to an empty store of this version, and returns them with their results. */
export async function replayHistory(
  type: StoreType,
  version: number,
  writes: readonly RecordedWrite[],
): Promise<Replayed> {
  const replica = new MemoryReplica(type, { author: "reader", schema: version });
  const ops = opsOf(type, writes);
  for (const entry of ops) replica.apply(entry);
  const reasons = await Promise.all(ops.map(({ op }) => refusalOf(replica, op.id)));
  return {
    digest: digestOf(replica),
    writes: writes.map((write, index) => ({ ...write, refused: reasons[index] })),
    read: isJsonStoreType(type) ? await ask(replica, "read", {}) : undefined,
  };
}

function opsOf(type: StoreType, writes: readonly RecordedWrite[]): MemoryOp[] {
  const ops: MemoryOp[] = [];
  for (const { version, op, author, role, seq, timeMs, after } of writes) {
    const composed = composeOp(type, {
      author: authorNamed(author),
      seq,
      timestamp: hlcFromMs(timeMs),
      parents: after.map((index) => ops[index]!.op.id),
      bytes: isJsonStoreType(type) ? type.payload.toBinary({ op: JSON.stringify(op) }) : fromHex(String(op))!,
    });
    ops.push({ ...withSchema(composed, version), role });
  }
  return ops;
}

async function refusalOf(replica: MemoryReplica, id: IntentionId): Promise<string | undefined> {
  const { type, state, refused } = replica;
  if (type.ordering?.isRefused(state.reader, id) !== true) return refused.get(toHex(id));
  const found = await ask(replica, "refusals", { args: JSON.stringify({ id: toHex(id) }) });
  return (found as { reason: string }[])[0]!.reason;
}

/** Runs a query of a JSON type. */
async function ask(replica: MemoryReplica, query: string, request: object): Promise<unknown> {
  const methods = replica.methods as Record<string, (request: object) => Promise<{ value: string }>>;
  const { value } = await methods[query]!(request);
  return JSON.parse(value);
}

function digestOf({ type, state }: MemoryReplica): string {
  const lines = state
    .rows()
    .filter(([table]) => type.tables.includes(table))
    .map(([table, key, value]) => `${table} ${toHex(key)} ${toHex(value)}`);
  return toHex(sha256(utf8(lines.sort().join("\n"))));
}
