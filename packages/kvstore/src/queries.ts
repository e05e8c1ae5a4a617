import {
  countKeys,
  countKeysIn,
  isConflicted,
  rangeConflicts,
  rangeRegisters,
  readChoices,
  readValue,
} from "./registers/read-registers.ts";
import { readRegisters, type RegisterReader } from "./registers/register-tables.ts";
import type { Head as RegisterHead } from "./registers/head.ts";
import { idHash, idTimestamp } from "@lattice/model";
import type { QueryContext } from "@lattice/store";
import { checkKey, checkKeyBound } from "./check-request.ts";
import { contentFields } from "./content.ts";
import type {
  Conflict,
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
  ListKeysReply,
  ListReply,
  ListRequest,
} from "./gen/lattice/kvstore/v1/kvstore.ts";
import { KEYS } from "./kv-op.ts";
import { PAGE_BYTES_MAX, PAGE_COMPARED_COUNT_MAX } from "./limits.ts";
import {
  pageCount,
  prefixRange,
  stateRange,
  takePage,
  type KeyRange,
  type KeyRow,
  type Page,
} from "./pagination.ts";

type Context = QueryContext<KvOp>;

export function get(context: Context, request: GetRequest): GetReply {
  checkKey(request.key);
  const { value, file, conflicted } = readValue(context.read, KEYS, request.key);
  if (file !== undefined) return { ...contentFields({ file }), conflicted };
  return value === undefined ? { conflicted } : { value, conflicted };
}

export function list(context: Context, request: ListRequest): ListReply {
  const { rows, next } = listPage(context, request, { withValues: true });
  const entries = rows.map(([key, register]) => ({
    key,
    value: register.shown.value!,
    ...(register.shown.file && { file: register.shown.file }),
    conflicted: isConflicted(register),
  }));
  return { entries, next: next ?? new Uint8Array() };
}

export function listKeys(context: Context, request: ListRequest): ListKeysReply {
  const { rows, next } = listPage(context, request, { withValues: false });
  return { keys: rows.map(([key]) => key), next: next ?? new Uint8Array() };
}

function listPage(context: Context, request: ListRequest, { withValues }: { withValues: boolean }): Page {
  const { prefix, from, to, cursor } = request;
  for (const [what, bytes] of Object.entries({ prefix, from, to, cursor })) checkKeyBound(what, bytes);
  const bounds = { countMax: pageCount(request.limit), withValues };
  return takePage(shownRows(readRegisters(context.read, KEYS), request), bounds);
}

export function* shownRows(registers: RegisterReader, range: KeyRange): Iterable<KeyRow> {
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
  return conflictsPage(found, pageCount(request.limit));
}

function conflictsPage(rows: Iterable<KeyRow>, countMax: number): ConflictsReply {
  const page: Conflict[] = [];
  let last: Uint8Array = new Uint8Array();
  let bytes = 0;
  let comparedCount = 0;
  for (const [key, { loserCount, shown, conflicted }] of rows) {
    const isFull = page.length === countMax || bytes >= PAGE_BYTES_MAX;
    if ((isFull && conflicted) || comparedCount >= PAGE_COMPARED_COUNT_MAX)
      return { conflicts: page, next: last, partial: !isFull };
    if (conflicted) {
      page.push({ key, heads: loserCount + 1, deleted: shown.value === undefined });
      bytes += key.length;
    } else comparedCount += (loserCount + 1) * (1 + ((shown.value?.length ?? 0) >> 10));
    last = key;
  }
  return { conflicts: page, next: new Uint8Array(), partial: false };
}

export function inspect(context: Context, request: InspectRequest): InspectReply {
  checkKey(request.key);
  const heads = readChoices(readRegisters(context.read, KEYS), request.key);
  return { heads: heads.map(headMessage) };
}

export function headMessage(head: RegisterHead): Head {
  const { id, author } = head;
  return {
    hash: idHash(id),
    author,
    timestamp: idTimestamp(id),
    ...contentFields(head),
    cut: false,
    supersedes: [],
  };
}
