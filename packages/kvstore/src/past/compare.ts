/**
 * The query `Compare`, with which an import learns what its values would change, at a cost that follows the file.
 *
 * An edited export has the values of the time when it was made. So the reply also says if a key had the given value
 * before: the import would then undo somebody's later change.
 */
import { bytesKey, LatticeError } from "@lattice/model";
import type { Op, QueryContext } from "@lattice/store";
import { checkKey, checkValue } from "../check-request.ts";
import { contentFields, isSameContent } from "../content.ts";
import type {
  CompareReply,
  CompareRequest,
  Comparison,
  KvOp,
  Pair,
} from "../gen/lattice/kvstore/v1/kvstore.ts";
import { HistoryWalk } from "../history-walk.ts";
import { KEYS } from "../kv-op.ts";
import {
  COMPARE_COUNT_MAX,
  COMPARE_DECODED_COUNT_MAX,
  COMPARE_VALUE_BYTES_MAX,
  COMPARE_VERSION_COUNT_MAX,
  SEARCH_KEY_BYTES,
} from "../limits.ts";
import { readRegister } from "../registers/read-registers.ts";
import { readRegisters } from "../registers/register-tables.ts";
import { headsOf, versionOf } from "../submit-writes.ts";

type Context = QueryContext<KvOp>;

const NEW_KEY: Comparison = { same: false, conflicted: false, deleted: false, earlier: false };

export function compare(context: Context, { pairs, skipHistory = false }: CompareRequest): CompareReply {
  if (pairs.length > COMPARE_COUNT_MAX)
    throw new LatticeError(
      "too-large",
      `at most ${COMPARE_COUNT_MAX} pairs can be compared at once: split them`,
    );
  const bounded = withBoundedLog(context);
  return { comparisons: pairs.map((pair) => comparePair(bounded, pair, { skipHistory })) };
}

function comparePair(context: Context, pair: Pair, { skipHistory }: { skipHistory: boolean }): Comparison {
  checkKey(pair.key);
  checkValue(pair.key, pair.value);
  const register = readRegister(readRegisters(context.read, KEYS), pair.key);
  if (register === undefined) return { ...NEW_KEY, version: versionOf([]) };
  const { shown, conflicted } = register;
  // Writing the shown value of a conflict would drop its other values, which a revert cannot bring back.
  if (isSameContent(shown, pair)) return { ...NEW_KEY, same: true };
  const version = versionOf(headsOf(context, pair.key));
  if (shown.value === undefined) return { ...NEW_KEY, version, deleted: true };
  return {
    ...NEW_KEY,
    version,
    ...contentFields({ value: shown.value.slice(0, COMPARE_VALUE_BYTES_MAX), file: shown.file }),
    conflicted,
    earlier: !skipHistory && hadValue(context, pair),
  };
}

function hadValue(context: Context, pair: Pair): boolean {
  const walk = new HistoryWalk(context, pair.key);
  for (let count = 0; count < COMPARE_VERSION_COUNT_MAX; count++) {
    const write = walk.next();
    if (write === undefined) return false;
    if (isSameContent(write, pair)) return true;
  }
  return false;
}

/** Decodes each op once, because one batch often has many of the keys. Beyond a limit, the log seems to end. */
function withBoundedLog(context: Context): Context {
  const ops = new Map<string, Op<KvOp> | undefined>();
  let decodedCount = 0;
  const op: Context["op"] = (id) => {
    const name = bytesKey(id);
    if (ops.has(name) || decodedCount >= COMPARE_DECODED_COUNT_MAX) return ops.get(name);
    const found = context.op(id);
    ops.set(name, found);
    for (const { value } of found?.payload.writes ?? [])
      decodedCount += 1 + (value?.length ?? 0) / SEARCH_KEY_BYTES;
    return found;
  };
  return { ...context, op };
}
