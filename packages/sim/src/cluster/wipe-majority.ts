/**
 * The last scene of a simulation: all servers stop, and a majority of the first ones start again with empty disks.
 * They have the old ids and terms, so Raft takes them for the same cluster.
 *
 * Rules
 *  1. No survivor takes an entry or a state from the others.
 *  2. The emptied servers notice. If they have written already, survivors that are left without a majority stop.
 */
import { etcdserverpb } from "@lattice/etcd-proto";
import { utf8 } from "@lattice/model";
import { quorumReached, RaftLog, type MemberId } from "@lattice/raft";
import { LEADER } from "../raft/action.ts";
import { Violation } from "../violation.ts";
import type { ClusterWorld } from "./cluster-world.ts";
import type { Server } from "./server.ts";

export interface WipeOptions {
  /** Writes of the emptied servers before the survivors start. With 0, all start together. */
  readonly writeCount: number;
  readonly isFine: () => boolean;
}

/** In election timeouts. */
const WAIT_MAX = 100;
const WATCHED = 5;
const KEY = utf8("of the other history");
const PUT = etcdserverpb.TxnRequest.toBinary(
  etcdserverpb.TxnRequest.create({
    success: [
      { request: { oneofKind: "requestPut", requestPut: etcdserverpb.PutRequest.create({ key: KEY }) } },
    ],
  }),
);

/** The cluster must be settled. */
export async function wipeMajority(world: ClusterWorld, { writeCount, isFine }: WipeOptions): Promise<void> {
  const { queue, plan, servers, trace } = world;
  const { membership, last } = world.leader!.running!.node.status();
  const voters = servers.filter(({ id }) => membership.voters.includes(id));
  const wiped = voters.filter(({ id }) => id <= plan.voterCount).slice(0, (plan.voterCount >> 1) + 1);
  const survivors = voters.filter((server) => !wiped.includes(server));
  if (2 * wiped.length <= plan.voterCount || survivors.length === 0) return;

  const timeoutMs = plan.settings.electionTimeoutMs;
  const until = async (what: string, isDone: () => boolean): Promise<void> => {
    for (const lateMs = queue.nowMs + WAIT_MAX * timeoutMs; isFine() && !isDone(); await world.step())
      if (queue.nowMs > lateMs) throw new Violation("liveness", `this never happened: ${what}`);
  };

  let writeAtMs = queue.nowMs;
  await until("the survivors know the others", () => {
    // A server that was upgraded just now has no incarnation before its log has grown.
    if (queue.nowMs >= writeAtMs) {
      world.perform({ kind: "write", member: LEADER, count: 1, bytes: 4, atMs: queue.nowMs });
      writeAtMs = queue.nowMs + timeoutMs / 4;
    }
    return !world.isReplacing && survivors.every((by) => knowsAll(by, wiped));
  });
  for (const server of servers) server.crash();
  for (const server of wiped) server.wipe();
  trace.count("majorities wiped");
  for (const server of wiped) void server.start();
  if (writeCount > 0) {
    await until("the emptied servers have a leader", () => world.leader !== undefined);
    let isWritten = false;
    const writes = async (): Promise<void> => {
      // A write may fail while the leader changes.
      for (let left = writeCount; left > 0; left--)
        await wiped[0]!.running?.node.propose(PUT).catch(() => {});
    };
    void writes().then(() => (isWritten = true));
    await until("they have written", () => isWritten && wiped.every((each) => knowsAll(each, [each])));
  }
  for (const server of survivors) void server.start();
  await until("the emptied servers notice", () => wiped.some(({ hasNoticed }) => hasNoticed));
  const isKept = (id: MemberId): number => Number(wiped.every((server) => server.id !== id));
  const lonely = survivors.filter(
    ({ durableLog }) => quorumReached(new RaftLog(durableLog).membership, isKept) === 0,
  );
  if (writeCount > 0) await until("the survivors stop", () => lonely.every(({ isUp }) => !isUp));
  let isOver = false;
  queue.after(WATCHED * timeoutMs, "watched", () => (isOver = true));
  await until("time passes", () => isOver);

  for (const { id, durableLog, keys } of survivors) {
    const log = new RaftLog(durableLog);
    const found = keys.range(etcdserverpb.RangeRequest.create({ key: KEY })) as etcdserverpb.RangeResponse;
    if (found.kvs.length > 0 || (log.base.index < last.index && !log.holds(last)))
      throw new Violation("histories", `server ${id} gave up its data for that of emptied servers`);
  }
}

function knowsAll({ timelineFile }: Server, others: readonly Server[]): boolean {
  return others.every(({ id }) => timelineFile.incarnationCount(id) > 0);
}
