/**
 * Bootstraps a cluster. All its first members start with the same two log entries, so any of them can become
 * the leader.
 */
import {
  EntryKind,
  logIndex,
  NOBODY,
  term,
  type Entry,
  type Membership,
  type RaftStorage,
} from "@lattice/raft";
import { encodeRequests } from "../request-group.ts";

export interface Bootstrap {
  readonly membership: Membership;
  /** The first requests to the state machine, the same bytes on every member. */
  readonly requests: readonly Uint8Array[];
}

const FIRST_TERM = term(1);

/** Opens a log. If it is empty and `first` is given, it first writes the bootstrap entries. */
export async function openOrBegin(
  open: () => Promise<RaftStorage>,
  first: Bootstrap | undefined,
): Promise<RaftStorage> {
  const log = await open();
  if (first === undefined || !isEmpty(log)) return log;
  try {
    await begin(log, first);
  } finally {
    await log.close();
  }
  return open();
}

async function begin(log: RaftStorage, { membership, requests }: Bootstrap): Promise<void> {
  const first: Entry[] = [
    entryAt(1, { kind: EntryKind.MEMBERSHIP, data: new Uint8Array(), membership }),
    entryAt(2, { kind: EntryKind.DATA, data: encodeRequests(requests), membership: undefined }),
  ];
  const commit = logIndex(first.length);
  await log.write({ hardState: { term: FIRST_TERM, vote: NOBODY, commit }, entries: first });
}

function isEmpty({ persisted: { hardState, snapshot, entries } }: RaftStorage): boolean {
  return hardState.term === 0 && snapshot === undefined && entries.length === 0;
}

function entryAt(index: number, what: Pick<Entry, "kind" | "data" | "membership">): Entry {
  return { index: logIndex(index), term: FIRST_TERM, ...what };
}
