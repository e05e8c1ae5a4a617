/** Records and lists the writes that are refused at present. Core. `journal.ts` shows the rows. */
import { compareBytes, concatBytes, fromHex, toHex, utf8 } from "@lattice/model";
import { damagedState } from "../../damaged-state.ts";
import type { StateReader, StateTable, StateTx } from "../../state.ts";
import type { EngineOptions } from "../engine-options.ts";
import { parse, type RefusalFilter, type RefusedOp } from "../engine.ts";
import { validate } from "../validate.ts";
import { rulesOf } from "../versions.ts";
import { BY_PERSON, decodeEntry, KEY_BYTES, OPS, REFUSED, type Entry } from "./journal.ts";

/** A reducer may quote a whole operation, and its reason must still fit into a row. */
const REASON_LENGTH_MAX = 1000;
const PAGE_COUNT = 100;
/** A page ends with the entry that reaches this size. */
const PAGE_BYTES = 1 << 20;
const decoder = /* @__PURE__ */ new TextDecoder();

export function encodeRefusal({ person }: Entry, reason: string): Uint8Array {
  return concatBytes(person, utf8(reason.slice(0, REASON_LENGTH_MAX)));
}

/** Returns the table of refusals, which keeps its index up to date. */
export function refusedTable(tx: StateTx): Pick<StateTable, "range" | "put" | "delete"> {
  const table = tx.table(REFUSED);
  const index = tx.table(BY_PERSON);
  const keyOf = (id: Uint8Array, row: Uint8Array): Uint8Array => concatBytes(row.subarray(0, KEY_BYTES), id);
  const remove = (id: Uint8Array): boolean => {
    const old = table.get(id);
    if (old !== undefined) index.delete(keyOf(id, old));
    return old !== undefined && table.delete(id);
  };
  return {
    range: (range) => table.range(range),
    put(id, row) {
      const old = table.get(id);
      if (old !== undefined && compareBytes(old, row) === 0) return;
      remove(id);
      table.put(id, row);
      index.put(keyOf(id, row), new Uint8Array(0));
    },
    delete: remove,
  };
}

export function refusalsIn(read: StateReader, filter: RefusalFilter, options: EngineOptions): RefusedOp[] {
  const { limit = PAGE_COUNT } = filter;
  const found: RefusedOp[] = [];
  let bytes = 0;
  for (const key of idsOf(read, filter)) {
    const row = read.table(REFUSED).get(key);
    const recorded = read.table(OPS).get(key);
    if (row === undefined || recorded === undefined) throw damagedState("a refusal is incomplete");
    const id = toHex(key);
    const person = toHex(row.subarray(0, KEY_BYTES));
    if (person !== (filter.person ?? person) || (filter.before !== undefined && id >= filter.before))
      continue;
    const { author, schema, payload } = decodeEntry(key, recorded);
    const verdict = validate(rulesOf(options, schema).op, parse(payload.op));
    // Only if the type has got a stricter schema since.
    if (verdict.problem !== undefined) continue;
    const reason = decoder.decode(row.subarray(KEY_BYTES));
    found.push({ id, op: verdict.value, reason, author: toHex(author), person });
    bytes += row.length + recorded.length;
    if (found.length >= limit || bytes >= PAGE_BYTES) break;
  }
  return found;
}

/** Newest first. */
function* idsOf(read: StateReader, { id, person, before }: RefusalFilter): Iterable<Uint8Array> {
  if (id !== undefined) {
    if (read.table(REFUSED).has(fromHex(id)!)) yield fromHex(id)!;
    return;
  }
  const prefix = person ?? "";
  // This end is longer than an id, so it follows all.
  const lt = fromHex(prefix + (before ?? "ff".repeat(41)))!;
  const range = { ...(person !== undefined && { gte: fromHex(person)! }), lt, reverse: true };
  for (const [key] of read.table(person === undefined ? REFUSED : BY_PERSON).range(range))
    yield key.subarray(prefix.length / 2);
}
