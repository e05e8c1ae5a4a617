/**
 * The writes of a key, latest first. The walk starts at the key's heads and follows what each write
 * supersedes. Every other write was superseded by a later one, so the walk finds all that the DAG still
 * contains. It passes through writes that are cut, and does not list them.
 *
 * A write is newer than everything it supersedes, so the walk never meets a write twice, and `pending` is its
 * whole state.
 */
import { compareHeads, type Head } from "./registers/head.ts";
import { readHeads } from "./registers/read-registers.ts";
import { readRegisters } from "./registers/register-tables.ts";
import {
  bytesKey,
  compareBytes,
  concatBytes,
  equalBytes,
  ID_BYTES,
  LatticeError,
  type IntentionId,
} from "@lattice/model";
import type { QueryContext } from "@lattice/store";
import { checkKey } from "./check-request.ts";
import type { HistoryReply, HistoryRequest, KvOp, KvWrite } from "./gen/lattice/kvstore/v1/kvstore.ts";
import { KEYS, refusalOfOp } from "./kv-op.ts";
import {
  HEAD_COUNT_MAX,
  HISTORY_CUT_COUNT_MAX,
  HISTORY_PENDING_COUNT_MAX,
  PAGE_BYTES_MAX,
} from "./limits.ts";
import { pageCount } from "./page.ts";
import { headMessage } from "./queries.ts";

type Context = QueryContext<KvOp>;

interface PastWrite extends Head {
  readonly supersedes: readonly IntentionId[];
  readonly isCut: boolean;
}

export function history(context: Context, request: HistoryRequest): HistoryReply {
  checkKey(request.key);
  const countMax = pageCount(request.limit);
  const walk = new Walk(context, request.key);
  walk.add(request.cursor.length === 0 ? headIds(context, request.key) : decodeCursor(request.cursor));
  const writes = [];
  let bytes = 0;
  let cutCount = 0;
  while (writes.length < countMax && bytes < PAGE_BYTES_MAX && cutCount < HISTORY_CUT_COUNT_MAX) {
    const write = walk.next();
    if (write === undefined) break;
    if (write.isCut) cutCount += 1;
    else writes.push(headMessage(write));
    bytes += write.value?.length ?? 0;
  }
  return { writes, next: concatBytes(...walk.pendingIds()) };
}

function headIds(context: Context, key: Uint8Array): readonly IntentionId[] {
  return readHeads(readRegisters(context.read, KEYS), key, HEAD_COUNT_MAX).map((head) => head.id);
}

function decodeCursor(cursor: Uint8Array): readonly IntentionId[] {
  if (cursor.length % ID_BYTES !== 0 || cursor.length > HISTORY_PENDING_COUNT_MAX * ID_BYTES) {
    throw new LatticeError("invalid-argument", "invalid cursor; pass `next` of the previous page");
  }
  const ids: IntentionId[] = [];
  for (let at = 0; at < cursor.length; at += ID_BYTES)
    ids.push(cursor.subarray(at, at + ID_BYTES) as IntentionId);
  return ids;
}

class Walk {
  readonly #context: Context;
  readonly #key: Uint8Array;
  readonly #pending = new Map<string, PastWrite>();

  constructor(context: Context, key: Uint8Array) {
    this.#context = context;
    this.#key = key;
  }

  add(ids: readonly IntentionId[]): void {
    for (const id of ids) {
      const name = bytesKey(id);
      if (this.#pending.has(name)) continue;
      const write = pastWrite(this.#context, id, this.#key);
      if (write !== undefined) this.#pending.set(name, write);
    }
  }

  next(): PastWrite | undefined {
    let latest: PastWrite | undefined;
    for (const write of this.#pending.values()) {
      if (latest === undefined || compareHeads(write, latest) > 0) latest = write;
    }
    if (latest === undefined) return undefined;
    this.#pending.delete(bytesKey(latest.id));
    this.add(latest.supersedes);
    return latest;
  }

  /** Only the latest, if there are more than fit into a cursor. */
  pendingIds(): readonly IntentionId[] {
    const ids = [...this.#pending.values()].map((write) => write.id);
    return ids.sort((a, b) => compareBytes(b, a)).slice(0, HISTORY_PENDING_COUNT_MAX);
  }
}

/** Undefined if this node does not have the op, or if it is invalid or does not write the key. */
function pastWrite(context: Context, id: IntentionId, key: Uint8Array): PastWrite | undefined {
  const counted = context.op(id);
  const op = counted ?? context.cutOp?.(id);
  if (op === undefined || refusalOfOp(op) !== undefined) return undefined;
  const write: KvWrite | undefined = op.payload.writes.findLast((each) => equalBytes(each.key, key));
  if (write === undefined) return undefined;
  const supersedes = write.supersedes as IntentionId[];
  const { value, file } = write;
  return { id: op.id, author: op.author, value, file, supersedes, isCut: counted === undefined };
}
