/**
 * The query `search`. There is no index of words, so it reads keys in order, in bounded steps with pauses between
 * them. A cursor is the first key to read. Core; no I/O.
 */
import { idHash, idTimestamp, Needle, prefixEnd } from "@lattice/model";
import type { QueryContext } from "@lattice/store";
import { checkKeyBound } from "../check-request.ts";
import { Found, type KvOp, type SearchReply, type SearchRequest } from "../gen/lattice/kvstore/v1/kvstore.ts";
import { KEYS } from "../kv-op.ts";
import {
  FOLDER_COUNT_MAX,
  SEARCH_COUNT_DEFAULT,
  SEARCH_KEY_BYTES,
  SEARCH_STEP_COUNT_MAX,
  SEARCH_STEPS_MAX,
} from "../limits.ts";
import { pageCount, prefixRange, stateRange } from "../pagination.ts";
import { decodeRow, ROW_VALUE_AT, rowLoserCount } from "../registers/head.ts";
import { toRegister, type Register } from "../registers/read-registers.ts";
import { readRegisters, type RegisterReader } from "../registers/register-tables.ts";
import { filterOf, type Bounds, type Filter, type StoredRows } from "./filters.ts";

const SLASH = 0x2f;
/** Encoding and sending a result costs about as much as reading this many keys. */
const RESULT_COST = 4;
/** Starting to read at another key costs about as much as reading this many. */
const SEEK_COST = 16;

export async function search(context: QueryContext<KvOp>, request: SearchRequest): Promise<SearchReply> {
  checkKeyBound("prefix", request.prefix);
  checkKeyBound("cursor", request.cursor);
  let reply = new Step(context, request).run(request.cursor);
  // First results return at once. Without any, more steps save the caller round trips.
  for (let count = 1; count < SEARCH_STEPS_MAX && context.pause !== undefined; count++) {
    if (!reply.partial || reply.found.length > 0) break;
    await context.pause();
    reply = new Step(context, request).run(reply.next);
  }
  return reply;
}

class Step {
  readonly #request: SearchRequest;
  readonly #needle: Needle;
  readonly #filter: Filter;
  readonly #registers: RegisterReader;
  readonly #rows: (bounds: Bounds) => StoredRows;
  readonly #countMax: number;
  readonly #found: Found[] = [];
  /** The work so far, in keys. */
  #cost = 0;

  constructor(context: QueryContext<KvOp>, request: SearchRequest) {
    this.#request = request;
    this.#needle = new Needle(request.text);
    this.#filter = filterOf(request.only);
    this.#registers = readRegisters(context.read, KEYS);
    this.#rows = this.#filter.open(this.#registers);
    this.#countMax = pageCount(request.limit || SEARCH_COUNT_DEFAULT);
  }

  run(cursor: Uint8Array): SearchReply {
    const next = this.#fill(cursor);
    const found = this.#found;
    return {
      found,
      next: next ?? new Uint8Array(),
      partial: next !== undefined && found.length < this.#countMax,
    };
  }

  /** Returns the next cursor, unless it has reached the end. */
  #fill(cursor: Uint8Array): Uint8Array | undefined {
    for (let from = cursor; ;) {
      const bounds = stateRange({ ...prefixRange(this.#request.prefix), from });
      const stop = bounds && this.#addKeys(bounds);
      if (stop?.folder === undefined) return stop?.key;
      from = prefixEnd(stop.folder)!;
      this.#addFolder(stop.folder, { gte: stop.key, lt: from });
    }
  }

  /** Stops at a match in a folder, at a match beyond the limit, or when the step is over. */
  #addKeys(bounds: Bounds): { key: Uint8Array; folder?: Uint8Array } | undefined {
    const { folders, prefix } = this.#request;
    for (const [key, stored] of this.#rows(bounds)) {
      if (this.#cost >= SEARCH_STEP_COUNT_MAX) return { key };
      const register = this.#match(key, stored);
      if (register === undefined) continue;
      if (this.#found.length === this.#countMax) return { key };
      const slash = folders ? key.indexOf(SLASH, prefix.length) : -1;
      if (slash >= 0) return { key, folder: new Uint8Array(key.subarray(0, slash + 1)) };
      this.#found.push(this.#describe(key, register));
      this.#cost += RESULT_COST;
    }
    return undefined;
  }

  #addFolder(folder: Uint8Array, bounds: Bounds): void {
    const costMax = this.#cost + SEARCH_STEP_COUNT_MAX / 2;
    let readCount = 0;
    let keyCount = 0;
    let hasMoreKeys = false;
    for (const [key, stored] of this.#rows(bounds)) {
      hasMoreKeys = readCount === FOLDER_COUNT_MAX || this.#cost >= costMax;
      if (hasMoreKeys) break;
      readCount += 1;
      if (this.#match(key, stored) !== undefined) keyCount += 1;
    }
    this.#found.push(Found.create({ key: folder, keyCount: BigInt(keyCount), hasMoreKeys }));
    this.#cost += 2 * SEEK_COST;
  }

  #match(key: Uint8Array, stored: Uint8Array): Register | undefined {
    const needle = this.#needle;
    const loserCount = rowLoserCount(stored);
    this.#cost += (1 + loserCount) * costOf(key.length + stored.length);
    const mayBeInKey = needle.mayBeIn(key, 0);
    // With losers, the shown value may be another one than the row's.
    if (!mayBeInKey && loserCount === 0 && !needle.mayBeIn(stored, ROW_VALUE_AT)) return undefined;
    const register = toRegister(this.#registers, key, decodeRow(stored));
    const { value } = register.shown;
    if (loserCount > 0) this.#cost += SEEK_COST + costOf(value?.length ?? 0);
    if (!this.#filter.accepts(register)) return undefined;
    const isFound = (mayBeInKey && needle.isInKey(key)) || (value !== undefined && needle.isInValue(value));
    return isFound ? register : undefined;
  }

  #describe(key: Uint8Array, { shown, conflicted }: Register): Found {
    const { id, author, value, file } = shown;
    const excerpt = value === undefined ? "" : this.#needle.excerptOf(value);
    return {
      key,
      hasMoreKeys: false,
      excerpt: excerpt ?? "",
      size: BigInt(file?.size ?? value?.length ?? 0),
      ...(file && { file }),
      author,
      timestamp: idTimestamp(id),
      conflicted,
      deleted: value === undefined,
      hash: idHash(id),
      binary: excerpt === undefined,
    };
  }
}

function costOf(bytes: number): number {
  return Math.ceil(bytes / SEARCH_KEY_BYTES);
}
