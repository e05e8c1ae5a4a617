/**
 * Fetches the state of another member, for a member whose log is whole but no longer reaches back to its state.
 *
 * This happens before Raft starts, so to the others the member is merely down. It keeps its id, its vote and the
 * entries that it acknowledged. Any member with the same history can give its state, because an applied state is
 * committed.
 */
import { crc32, LatticeError } from "@lattice/model";
import { pause } from "@lattice/model/internal/waiting";
import {
  NOBODY,
  RaftLog,
  type LogIndex,
  type MemberId,
  type RaftStorage,
  type SnapshotMeta,
} from "@lattice/raft";
import type { ClusterId, Introduction } from "@lattice/raft-net";
import { decodeTimelineFile, encodeTimelines, type TimelineFile } from "../history/timeline-file.ts";
import { FETCH_CALL_MS, REPLACE_RETRY_MS } from "../limits.ts";
import { type MonotonicClock } from "../time/monotonic-clock.ts";
import type { StateMachine } from "../state-machine.ts";
import {
  NEXT_PIECES,
  OPEN_STATE,
  openAnswer,
  openRequest,
  piecesAnswer,
  piecesRequest,
} from "./state-calls.ts";

/** Calls a member as a non-member (see `PeerNetwork.introduce`). */
type Ask = (method: string, request: Uint8Array, signal: AbortSignal) => Promise<Introduction>;

export interface FetchStateOptions {
  readonly cluster: ClusterId;
  readonly id: MemberId;
  readonly log: RaftStorage;
  /** With it, members that have another history refuse. */
  readonly timelineFile?: TimelineFile | undefined;
  readonly machine: Pick<StateMachine<unknown>, "stage" | "adopt">;
  /** The other members. */
  readonly members: readonly Ask[];
  readonly clock: MonotonicClock;
  /** After this time, no member is asked again. */
  readonly graceMs: number;
  readonly signal: AbortSignal;
}

/**
 * Asks the members in turn, and returns the one that gave its state. Rejects with `unavailable` and their reasons
 * if none gives its state in time.
 */
export async function fetchState(options: FetchStateOptions): Promise<MemberId> {
  const { members, clock, graceMs, signal } = options;
  for (const untilMs = clock.nowMs() + graceMs; ; await pause(clock, REPLACE_RETRY_MS)) {
    const errors: LatticeError[] = [];
    for (const ask of members) {
      const staged = await stageFrom(ask, options).catch((error: unknown) => LatticeError.from(error));
      if (!(staged instanceof LatticeError)) return await adopt(staged, options);
      // No other member can help with these.
      if (signal.aborted || staged.code === "disk-full") throw staged;
      errors.push(staged);
    }
    if (members.length > 0 && clock.nowMs() < untilMs) continue;
    const reasons = errors.map(({ message }) => message).join("; ");
    throw new LatticeError("unavailable", reasons || "there is no other member");
  }
}

interface Staged {
  readonly from: MemberId;
  readonly snapshot: SnapshotMeta;
}

async function stageFrom(ask: Ask, options: FetchStateOptions): Promise<Staged> {
  const { cluster, id: member, log, machine, timelineFile } = options;
  const timelines = timelineFile && encodeTimelines(decodeTimelineFile(await timelineFile.read()).timelines);
  const request = openRequest.encode({ cluster, member, base: log.persisted.base, timelines });
  const { member: from, answer } = await inTime((signal) => ask(OPEN_STATE, request, signal), options);
  const { id, membership } = openAnswer.decode(answer);
  await machine.stage(id, piecesFrom(ask, id.index, options));
  return { from, snapshot: { ...id, membership, sizeBytes: 0, checksum: 0 } };
}

async function* piecesFrom(
  ask: Ask,
  index: LogIndex,
  options: FetchStateOptions,
): AsyncGenerator<Uint8Array> {
  for (let checksum = 0; ;) {
    const request = piecesRequest.encode({ member: options.id, index, checksum });
    const { answer } = await inTime((signal) => ask(NEXT_PIECES, request, signal), options);
    const { checksum: expected, pieces } = piecesAnswer.decode(answer);
    for (const piece of pieces) checksum = crc32(piece, checksum);
    if (checksum !== expected) throw new LatticeError("corrupt", "its state was damaged on the way");
    if (pieces.length === 0) return;
    yield* pieces;
  }
}

/**
 * If the log lacks the state's last entry, it is behind or has entries that were never committed. It then starts again at
 * that entry (Raft §7).
 */
async function adopt({ from, snapshot }: Staged, { log, machine }: FetchStateOptions): Promise<MemberId> {
  if (!new RaftLog(log.persisted).holds(snapshot)) {
    const own = log.persisted.hardState;
    const { term, vote } = snapshot.term > own.term ? { term: snapshot.term, vote: NOBODY } : own;
    await log.write({ hardState: { term, vote, commit: snapshot.index }, snapshot });
  }
  await machine.adopt();
  return from;
}

async function inTime<T>(
  call: (signal: AbortSignal) => Promise<T>,
  { clock, signal }: FetchStateOptions,
): Promise<T> {
  const late = new AbortController();
  const cancel = clock.after(FETCH_CALL_MS, () => late.abort());
  try {
    return await call(AbortSignal.any([signal, late.signal]));
  } catch (cause) {
    const { code, message } = LatticeError.from(cause);
    // The other member's disk is full, which must not be taken for a fault of this one.
    throw code === "disk-full" ? new LatticeError("unavailable", message, { cause }) : cause;
  } finally {
    cancel();
  }
}
