/**
 * Makes a stopped member the only one of its cluster, without the consent of a majority. This breaks Raft's guarantees:
 * entries that only other members have are lost, and the caller must keep those members away.
 *
 * The whole log counts as committed. The commit index on disk is only a hint, so any entry may have been acknowledged.
 */
import {
  EntryKind,
  logIndex,
  membershipOf,
  NOBODY,
  term,
  type Entry,
  type MemberId,
  type RaftStorage,
} from "@lattice/raft";
import { committedOf } from "../committed.ts";
import { requireMatch, settleStaged } from "../repair/join-state-and-log.ts";
import { decodeGroups, encodeRequests } from "../request-group.ts";
import type { StateMachine } from "../state-machine.ts";

export interface ForceSoleVoterOptions {
  readonly id: MemberId;
  /** Just opened. */
  readonly log: RaftStorage;
  readonly machine: StateMachine<unknown>;
  /** Applied after the new membership. */
  readonly requests: readonly Uint8Array[];
}

/** Resolves when log and state have the new membership. After a crash, call it again. */
export async function forceSoleVoter({ id, log, machine, requests }: ForceSoleVoterOptions): Promise<void> {
  await settleStaged(machine, log.persisted);
  requireMatch(machine, log.persisted);
  const { hardState, base, entries } = log.persisted;
  const last = base.index + entries.length;
  const next = term(hardState.term + 1);
  const at = (offset: number) => ({ index: logIndex(last + offset), term: next });
  const added: Entry[] = [
    { ...at(1), kind: EntryKind.MEMBERSHIP, data: new Uint8Array(), membership: membershipOf([id]) },
    { ...at(2), kind: EntryKind.DATA, data: encodeRequests(requests), membership: undefined },
  ];
  await log.write({ hardState: { term: next, vote: NOBODY, commit: at(2).index }, entries: added });
  for (const entry of [...entries, ...added]) {
    if (entry.index <= machine.applied.index) continue;
    machine.apply([committedOf(entry, entry.kind === EntryKind.DATA ? decodeGroups(entry.data) : [])]);
  }
  await machine.checkpoint();
}
