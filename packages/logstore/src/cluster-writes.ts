/**
 * Describes the writes of a log in a cluster, whose context has no `appliedWrites`. Core; no I/O.
 *
 * A cluster gives its writes one order with rising clocks, and never changes its past. So they are like the writes of one
 * device, and the last entry stands for all.
 */
import { equalBytes, makeId, PUBKEY_BYTES, readU64be, type IntentionId, type PubKey } from "@lattice/model";
import type { AppliedWrites, StreamContext } from "@lattice/store";
import { entriesOf, type Entry } from "./entries.ts";
import type { LogOp } from "./gen/lattice/logstore/v1/logstore.ts";
import { readPage, type EntryRange } from "./read-entries.ts";

/** The real author does not serve, because it changes when the cluster is restored. */
export const CLUSTER_WRITER: PubKey = new Uint8Array(PUBKEY_BYTES) as PubKey;

/** A position in a cluster starts with the id of its store. */
const STORE_ID_BYTES = 8;
const CLOCK_BYTES = 8;

export function clusterWrites({ read, position }: StreamContext<LogOp, Entry>): AppliedWrites {
  const firstIdIn = (range: EntryRange): IntentionId | undefined => {
    const [entry] = readPage(entriesOf(read), range, 1).entries;
    return entry && makeId(readU64be(entry.key), entry.hash);
  };
  const id = firstIdIn({ reverse: true });
  return {
    storeId: position().subarray(0, STORE_ID_BYTES),
    latest: id === undefined ? [] : [{ author: CLUSTER_WRITER, id, seq: 0 }],
    pastDigest: new Uint8Array(),
    clockAt: () => undefined,
    hasWrite(_, idStart) {
      const found = firstIdIn({ gte: idStart.subarray(0, CLOCK_BYTES), reverse: false });
      return found !== undefined && equalBytes(found.subarray(0, idStart.length), idStart);
    },
  };
}
