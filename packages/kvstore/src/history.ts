/** The query `history`: the writes of a key in pages, including those that are cut. */
import { concatBytes, ID_BYTES, idHash, LatticeError, type IntentionId } from "@lattice/model";
import type { QueryContext } from "@lattice/store";
import { checkKey } from "./check-request.ts";
import type { Head, HistoryReply, HistoryRequest, KvOp } from "./gen/lattice/kvstore/v1/kvstore.ts";
import { HistoryWalk } from "./history-walk.ts";
import { HISTORY_PENDING_COUNT_MAX, PAGE_BYTES_MAX } from "./limits.ts";
import { pageCount } from "./pagination.ts";
import { headMessage } from "./queries.ts";

export function history(context: QueryContext<KvOp>, request: HistoryRequest): HistoryReply {
  const { key, limit, cursor } = request;
  checkKey(key);
  const countMax = pageCount(limit);
  const walk = new HistoryWalk(context, key, cursor.length === 0 ? undefined : decodeCursor(cursor));
  const writes: Head[] = [];
  let bytes = 0;
  while (writes.length < countMax && bytes < PAGE_BYTES_MAX) {
    const write = walk.next();
    if (write === undefined) break;
    const supersedes = request.supersedes ? write.supersedes.map((id) => idHash(id)) : [];
    writes.push({ ...headMessage(write), cut: write.isCut, supersedes });
    bytes += (write.value?.length ?? 0) + supersedes.length * ID_BYTES;
  }
  return { writes, next: concatBytes(...walk.pendingIds()) };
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
