/**
 * `lattice:counter`: a counter is the sum of the additions that no reset has seen.
 *
 *   totals     name → the sum, unless it is 0
 *   additions  name ‖ 00 ‖ id of the write → its amount
 */
import {
  concatBytes,
  damagedState,
  defineStore,
  ID_BYTES,
  LatticeError,
  Refusal,
  type Seeing,
  type StateRange,
  type StateReader,
  type StateTx,
} from "@lattice/store";
import { CountersClient } from "./gen/lattice/counter/v1/counter.client.ts";
import { CounterOp, Value, type Counter } from "./gen/lattice/counter/v1/counter.ts";
import { NAME_BYTES_MAX, PAGE_COUNT } from "./limits.ts";

const ENCODER = new TextEncoder();
const DECODER = new TextDecoder("utf-8", { ignoreBOM: true });
const NAME_RULE = `give the name of a counter: 1 to ${NAME_BYTES_MAX} bytes, without NUL`;

export const counter = defineStore({
  type: "lattice:counter",
  schema: 1,
  service: CountersClient,
  payload: CounterOp,
  tables: ["totals", "additions"],
  tracksSeen: true,
  asksSeen: ({ change }) => change.oneofKind === "reset",
  *idsInState(read) {
    for (const [key] of read.table("additions").range()) yield key.subarray(-ID_BYTES);
  },
  describe: ({ name, change }) => [
    { action: change.oneofKind === "add" ? `added ${change.add} to` : "reset", subject: name },
  ],
  apply(tx, op): string[] {
    const { name, change } = op.payload;
    if (!isName(name)) throw new Refusal(NAME_RULE);
    if (change.oneofKind === undefined) throw new Refusal("the kind of change is unknown");
    if (change.oneofKind === "add")
      tx.table("additions").put(
        concatBytes(ENCODER.encode(`${name}\0`), op.id),
        Value.toBinary({ value: change.add }),
      );
    const delta = change.oneofKind === "add" ? change.add : -takeBack(tx, name, op);
    // The sum wraps at 64 bits. A limit would make it depend on the order.
    const value = BigInt.asIntN(64, totalOf(tx, name) + delta);
    if (value === 0n) tx.table("totals").delete(ENCODER.encode(name));
    else tx.table("totals").put(ENCODER.encode(name), Value.toBinary({ value }));
    return [name];
  },
  recreate: (read) =>
    countersIn(read, {}).map(({ name, value }): CounterOp => ({
      name,
      change: { oneofKind: "add", add: value },
    })),
  commands: {
    async add({ read, submit }, { name, amount = 1n }) {
      const value = totalOf(read, checked(name)) + amount;
      if (value !== BigInt.asIntN(64, value) || amount !== BigInt.asIntN(64, amount))
        throw new LatticeError("invalid-argument", "the amount and the counter must fit into 64 bits");
      if (amount !== 0n) await submit({ name, change: { oneofKind: "add", add: amount } });
      return { value };
    },
    async reset({ submit }, { name }) {
      await submit({ name: checked(name), change: { oneofKind: "reset", reset: true } });
      return {};
    },
  },
  queries: {
    get: ({ read }, { name }) => ({ value: totalOf(read, checked(name)) }),
    list({ read }, { cursor }) {
      const counters = countersIn(read, { gt: cursor, limit: PAGE_COUNT });
      return { counters, next: ENCODER.encode(counters[PAGE_COUNT - 1]?.name ?? "") };
    },
  },
  streams: {
    async *watch({ read, changes }, { name }, signal) {
      const left = new AbortController();
      try {
        const later = changes(AbortSignal.any([signal, left.signal]));
        yield { value: totalOf(read, checked(name)) };
        for await (const change of later)
          if (change.kind === "gap" || change.events.includes(name)) yield { value: totalOf(read, name) };
      } finally {
        left.abort();
      }
    },
  },
});

/** Removes the additions that a reset had seen, and returns their sum. */
function takeBack(tx: StateTx, name: string, { hasSeen }: Seeing): bigint {
  const table = tx.table("additions");
  const rows = [...table.range({ gte: ENCODER.encode(`${name}\0`), lt: ENCODER.encode(`${name}\x01`) })];
  let sum = 0n;
  for (const [key, row] of rows) {
    if (!hasSeen(key.subarray(-ID_BYTES))) continue;
    sum += valueOf(row);
    table.delete(key);
  }
  return sum;
}

function countersIn(read: StateReader, range: StateRange): Counter[] {
  return Array.from(read.table("totals").range(range), ([key, row]) => ({
    name: DECODER.decode(key),
    value: valueOf(row),
  }));
}

function totalOf(read: StateReader, name: string): bigint {
  const row = read.table("totals").get(ENCODER.encode(name));
  return row === undefined ? 0n : valueOf(row);
}

function valueOf(row: Uint8Array): bigint {
  try {
    return Value.fromBinary(row).value;
  } catch (error) {
    throw damagedState("a counter cannot be read", error);
  }
}

function isName(name: string): boolean {
  return name !== "" && !name.includes("\0") && ENCODER.encode(name).length <= NAME_BYTES_MAX;
}

function checked(name: string): string {
  if (!isName(name)) throw new LatticeError("invalid-argument", NAME_RULE);
  return name;
}
