import {
  countKeys,
  countKeysIn,
  isConflicted,
  rangeConflicts,
  rangeRegisters,
  readHeads,
  readValue,
} from "./registers/read-registers.ts";
import { readRegisters, type RegisterReader } from "./registers/register-tables.ts";
import type { Head as RegisterHead } from "./registers/head.ts";
import { idHash, idTimestamp } from "@lattice/model";
import type { QueryContext } from "@lattice/store";
import { checkKey, checkKeyBound } from "./check-request.ts";
import { contentFields } from "./content.ts";
import type {
  ConflictsReply,
  ConflictsRequest,
  CountReply,
  CountRequest,
  GetReply,
  GetRequest,
  Head,
  InspectReply,
  InspectRequest,
  KvOp,
  ListReply,
  ListRequest,
} from "./gen/lattice/kvstore/v1/kvstore.ts";
import { KEYS } from "./kv-op.ts";
import { HEAD_COUNT_MAX } from "./limits.ts";
import { pageCount, prefixRange, stateRange, takePage, type KeyRange, type KeyRow } from "./page.ts";

type Context = QueryContext<KvOp>;

export function get(context: Context, request: GetRequest): GetReply {
  checkKey(request.key);
  const { value, file, conflicted } = readValue(context.read, KEYS, request.key);
  if (file !== undefined) return { ...contentFields({ file }), conflicted };
  return value === undefined ? { conflicted } : { value, conflicted };
}

export function list(context: Context, request: ListRequest): ListReply {
  const { prefix, from, to, cursor } = request;
  for (const [what, bytes] of Object.entries({ prefix, from, to, cursor })) checkKeyBound(what, bytes);
  const bounds = { countMax: pageCount(request.limit), withValues: true };
  const { rows, next } = takePage(shownRows(readRegisters(context.read, KEYS), request), bounds);
  const entries = rows.map(([key, register]) => ({
    key,
    value: register.shown.value!,
    ...(register.shown.file && { file: register.shown.file }),
    conflicted: isConflicted(register),
  }));
  return { entries, next: next ?? new Uint8Array() };
}

function* shownRows(registers: RegisterReader, range: KeyRange): Iterable<KeyRow> {
  const limits = stateRange(range);
  if (limits === undefined) return;
  for (const row of rangeRegisters(registers, limits)) if (row[1].shown.value !== undefined) yield row;
}

export function count(context: Context, request: CountRequest): CountReply {
  checkKeyBound("prefix", request.prefix);
  const registers = readRegisters(context.read, KEYS);
  if (request.prefix.length === 0) return { count: BigInt(countKeys(registers)) };
  return { count: BigInt(countKeysIn(registers, stateRange(prefixRange(request.prefix))!)) };
}

export function conflicts(context: Context, request: ConflictsRequest): ConflictsReply {
  const { prefix, cursor } = request;
  for (const [what, bytes] of Object.entries({ prefix, cursor })) checkKeyBound(what, bytes);
  const limits = stateRange(prefixRange(prefix, cursor));
  const found = limits === undefined ? [] : rangeConflicts(readRegisters(context.read, KEYS), limits);
  const { rows, next } = takePage(found, { countMax: pageCount(request.limit), withValues: false });
  const entries = rows.map(([key, { loserCount, shown }]) => ({
    key,
    heads: loserCount + 1,
    deleted: shown.value === undefined,
  }));
  return { conflicts: entries, next: next ?? new Uint8Array() };
}

export function inspect(context: Context, request: InspectRequest): InspectReply {
  checkKey(request.key);
  const heads = readHeads(readRegisters(context.read, KEYS), request.key, HEAD_COUNT_MAX);
  return { heads: heads.map(headMessage) };
}

export function headMessage(head: RegisterHead): Head {
  const { id, author } = head;
  return { hash: idHash(id), author, timestamp: idTimestamp(id), ...contentFields(head) };
}
