/**
 * Cuts intentions into batches for other nodes: in causal order, and so that each batch has all the signatures that it needs
 * (weaver.md §6, "Tip-signed batches"). Core.
 *
 * Invariants
 *  1. A batch consists of whole groups. In a group, an unsigned intention is directly followed by those
 *     that vouch for it, up to the signed one. They cite only each other, so this is a causal order
 *     wherever they are in the log.
 *  2. A batch is within its limits or is a single group. Groups are bounded when they are written and when
 *     they are received.
 */
import { assert } from "@lattice/model";
import type { Offered } from "../ingest/ingest-context.ts";
import { SENT_BYTES_MAX, SENT_COUNT_MAX } from "../base/limits.ts";
import type { WitnessLog } from "./log.ts";
import { vouches, type Witnessed } from "./records.ts";

/** Intentions that are sent together. */
export interface Batch {
  readonly items: readonly Offered[];
  /** All given records up to here are in this batch or an earlier one. */
  readonly lastWseq: number;
}

/**
 * Cuts records, which must be in the order of the log, into batches. A record can be given as its position. It is then not read
 * again if it went with an earlier group.
 */
export function* toBatches(
  log: WitnessLog,
  records: Iterable<Witnessed | number>,
): Generator<Batch, undefined> {
  let items: Offered[] = [];
  let bytes = 0;
  let lastWseq = 0;
  for (const { group, fromWseq, toWseq } of wholeGroups(log, records)) {
    assert(group.at(-1)?.signature !== undefined, "a group ends with its signature");
    const groupBytes = group.reduce((sum, { intention }) => sum + intention.body.length, 0);
    const isFull = items.length + group.length > SENT_COUNT_MAX || bytes + groupBytes > SENT_BYTES_MAX;
    if (isFull && items.length > 0) {
      yield { items, lastWseq: Math.max(lastWseq, fromWseq - 1) };
      items = [];
      bytes = 0;
    }
    for (const { intention, signature } of group) items.push({ body: intention.body, signature });
    bytes += groupBytes;
    lastWseq = toWseq;
  }
  if (items.length > 0) yield { items, lastWseq };
}

interface Group {
  readonly group: readonly Witnessed[];
  /** The first and last of the given records that it covers without a gap. */
  readonly fromWseq: number;
  readonly toWseq: number;
}

function* wholeGroups(log: WitnessLog, records: Iterable<Witnessed | number>): Iterable<Group> {
  /** Records that were already sent with an earlier group. */
  const gone = new Set<number>();
  let group: Witnessed[] = [];
  for (const given of records) {
    if (gone.delete(typeof given === "number" ? given : given.wseq)) continue;
    const record = typeof given === "number" ? log.at(given) : given;
    // In their author's log, the members of a group are adjacent, so nothing has to be looked up.
    if (group.length > 0 && !vouches(record, group.at(-1)!)) {
      yield complete(log, group, gone);
      group = [];
      if (gone.delete(record.wseq)) continue;
    }
    group.push(record);
    if (record.signature === undefined) continue;
    yield { group, fromWseq: group[0]!.wseq, toWseq: record.wseq };
    group = [];
  }
  if (group.length > 0) yield complete(log, group, gone);
}

/** Adds the vouchers of the last intention, wherever they are in the log. */
function complete(log: WitnessLog, group: readonly Witnessed[], gone: Set<number>): Group {
  const last = group.at(-1)!;
  const vouchers = log.vouchersOf(last);
  for (const { wseq } of vouchers) gone.add(wseq);
  return { group: [...group, ...vouchers], fromWseq: group[0]!.wseq, toWseq: last.wseq };
}
