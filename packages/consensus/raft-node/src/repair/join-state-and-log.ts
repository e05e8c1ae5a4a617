/** Brings a member's state to a point from which Raft can continue with the log. */
import { LatticeError } from "@lattice/model";
import { EntryKind, NO_INDEX, plus, RaftLog, type Persisted, type RaftStorage } from "@lattice/raft";
import { openOrBegin } from "../members/bootstrap.ts";
import { committedOf } from "../committed.ts";
import { APPLY_BYTES } from "../limits.ts";
import type { RaftNodeOptions } from "../raft-node-options.ts";
import { decodeGroups } from "../request-group.ts";
import type { StateMachine } from "../state-machine.ts";

type Machine = StateMachine<unknown>;

/** Returns the open log. Rejects with `corrupt` if state and log do not match. */
export async function joinStateAndLog<Result>(options: RaftNodeOptions<Result>): Promise<RaftStorage> {
  const { machine, openLog, bootstrap, fetchState } = options;
  let log = await openOrBegin(openLog, bootstrap);
  try {
    await settleStaged(machine, log.persisted);
    if (fetchState !== undefined && machine.applied.index < log.persisted.base.index) {
      await fetchState(log);
      await log.close();
      log = await openLog();
    }
    requireMatch(machine, log.persisted);
    applyTail(machine, log.persisted);
    return log;
  } catch (error) {
    await log.close();
    throw error;
  }
}

/** Finishes an installation that a crash interrupted, if the log refers to the staged snapshot. */
export async function settleStaged(machine: Machine, { snapshot }: Persisted): Promise<void> {
  const staged = machine.stagedId;
  if (staged === undefined) return;
  const isWanted =
    staged.index === snapshot?.index && staged.term === snapshot.term && machine.applied.index < staged.index;
  await (isWanted ? machine.adopt() : machine.unstage());
}

/** Throws `corrupt` unless the log continues the state. */
export function requireMatch({ applied: { index } }: Machine, { base, entries }: Persisted): void {
  const last = base.index + entries.length;
  if (index >= base.index && index <= last) return;
  const what =
    index < base.index
      ? `the state is at entry ${index}, but the log starts after entry ${base.index}`
      : `the state is at entry ${index}, and the log ends at entry ${last}`;
  throw new LatticeError(
    "corrupt",
    `${what}: part of this member's data is missing, or was restored from another backup`,
  );
}

/** Raft starts at the log's snapshot. An older state gets there with the entries that were kept before it. */
function applyTail(machine: Machine, persisted: Persisted): void {
  const end = persisted.snapshot?.index ?? NO_INDEX;
  if (machine.applied.index >= end) return;
  const log = new RaftLog(persisted);
  while (machine.applied.index < end) {
    const entries = log.slice(plus(machine.applied.index, 1), end, {
      countMax: Infinity,
      bytesMax: APPLY_BYTES,
    });
    machine.apply(
      entries.map((entry) =>
        committedOf(entry, entry.kind === EntryKind.DATA ? decodeGroups(entry.data) : []),
      ),
    );
  }
}
