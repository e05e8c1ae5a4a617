/**
 * Visits the writes of a key, latest first. The walk starts at the key's heads and follows what each write
 * supersedes. Every other write that counts was superseded by a later one, so the walk finds all that the DAG still
 * contains. Nothing supersedes a dormant write, which a revocation has cut, so each of these leads to the dormant one
 * before it instead.
 *
 * In a store with a window, the only covered writes that are left are heads. They come from the state, and lead nowhere.
 *
 * A write leads only to older ones, so the walk never meets a write twice, and `pending` is its whole state.
 */
import { bytesKey, compareBytes, equalBytes, type IntentionId } from "@lattice/model";
import type { QueryContext } from "@lattice/store";
import type { KvOp } from "./gen/lattice/kvstore/v1/kvstore.ts";
import { KEYS, refusalOfOp } from "./kv-op.ts";
import { HEAD_COUNT_MAX, HISTORY_PENDING_COUNT_MAX } from "./limits.ts";
import { isDormant, lastDormant } from "./registers/dormant.ts";
import { compareHeads, type Head } from "./registers/head.ts";
import { findLoser } from "./registers/losers.ts";
import { readHeads, readRegister } from "./registers/read-registers.ts";
import { readRegisters, type RegisterReader } from "./registers/register-tables.ts";

type Context = QueryContext<KvOp>;

export interface PastWrite extends Head {
  readonly supersedes: readonly IntentionId[];
  readonly isCut: boolean;
}

export class HistoryWalk {
  readonly #context: Context;
  readonly #registers: RegisterReader;
  readonly #key: Uint8Array;
  readonly #pending = new Map<string, PastWrite>();

  /** `pendingIds` continues an earlier walk. */
  constructor(context: Context, key: Uint8Array, pendingIds?: readonly IntentionId[]) {
    this.#context = context;
    this.#registers = readRegisters(context.read, KEYS);
    this.#key = key;
    this.#add(pendingIds ?? this.#firstIds());
  }

  next(): PastWrite | undefined {
    let latest: PastWrite | undefined;
    for (const write of this.#pending.values()) {
      if (latest === undefined || compareHeads(write, latest) > 0) latest = write;
    }
    if (latest === undefined) return undefined;
    this.#pending.delete(bytesKey(latest.id));
    const isAside = latest.isCut && isDormant(this.#registers.graves, this.#key, latest.id);
    this.#add(isAside ? this.#dormantIds(latest.id) : latest.supersedes);
    return latest;
  }

  /** Only the latest, if there are more than fit into a cursor. */
  pendingIds(): readonly IntentionId[] {
    const ids = [...this.#pending.values()].map((write) => write.id);
    return ids.sort((a, b) => compareBytes(b, a)).slice(0, HISTORY_PENDING_COUNT_MAX);
  }

  #firstIds(): readonly IntentionId[] {
    const heads = readHeads(this.#registers, this.#key, HEAD_COUNT_MAX);
    return [...heads.map((head) => head.id), ...this.#dormantIds()];
  }

  /** Skips covered ones up to a limit, because one author can write any number of them. */
  #dormantIds(below?: IntentionId): readonly IntentionId[] {
    let id = below;
    for (let count = 0; count < HEAD_COUNT_MAX; count++) {
      id = lastDormant(this.#registers.graves, this.#key, id);
      if (id === undefined) break;
      if (this.#context.hasWindow !== true || this.#context.cutOp?.(id) !== undefined) return [id];
    }
    return [];
  }

  #coveredHead(id: IntentionId): PastWrite | undefined {
    const winner =
      this.#context.hasWindow === true ? readRegister(this.#registers, this.#key)?.winner : undefined;
    if (winner === undefined) return undefined;
    const head = equalBytes(winner.id, id) ? winner : findLoser(this.#registers.losers, this.#key, id);
    return head && { ...head, supersedes: [], isCut: false };
  }

  #add(ids: readonly IntentionId[]): void {
    for (const id of ids) {
      const name = bytesKey(id);
      if (this.#pending.has(name)) continue;
      const write = pastWrite(this.#context, id, this.#key) ?? this.#coveredHead(id);
      if (write !== undefined) this.#pending.set(name, write);
    }
  }
}

/** Undefined if this node does not have the op, or if it is invalid or does not write the key. */
export function pastWrite(context: Context, id: IntentionId, key: Uint8Array): PastWrite | undefined {
  const counted = context.op(id);
  const op = counted ?? context.cutOp?.(id);
  if (op === undefined || refusalOfOp(op) !== undefined) return undefined;
  const write = op.payload.writes.findLast((each) => equalBytes(each.key, key));
  if (write === undefined) return undefined;
  const supersedes = write.supersedes as IntentionId[];
  const { value, file } = write;
  return { id: op.id, author: op.author, value, file, supersedes, isCut: counted === undefined };
}
