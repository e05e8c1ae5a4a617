import { memberId } from "@lattice/raft";
import { MemoryPeers } from "@lattice/raft-net/testing";
import { expect, it } from "vitest";
import { bytes, Cluster, until } from "./harness/cluster.ts";

const LEASES = { electionTimeoutMs: 300, heartbeatMs: 20, lease: { driftMax: 0.1 } };

/** One millisecond passes in each turn of the event loop. */
function turnClock() {
  let [nowMs, isStopped] = [0, false];
  const timers = new Set<{ atMs: number; callback: () => void }>();
  const step = () => {
    nowMs++;
    for (const timer of [...timers]) if (timer.atMs <= nowMs && timers.delete(timer)) timer.callback();
    if (!isStopped) setImmediate(step);
  };
  step();
  return {
    nowMs: () => nowMs,
    after(ms: number, callback: () => void) {
      const timer = { atMs: nowMs + ms, callback };
      timers.add(timer);
      return () => void timers.delete(timer);
    },
    [Symbol.dispose]: () => void (isStopped = true),
  };
}

/** Member 1 leads, loses all messages, and is asked for a read. */
async function readAlone(third: object) {
  let isCut = false;
  const refused: number[] = [];
  using clock = turnClock();
  const peers = new MemoryPeers({ carry: (_, arrive) => void (isCut || setImmediate(arrive)) });
  await using cluster = new Cluster(3, { clock, raft: LEASES, random: () => 0.9 }, peers);
  const { node } = await cluster.start(
    memberId(1),
    { leaseRefused: (id) => refused.push(id) },
    { random: () => 0 },
  );
  await cluster.start(memberId(2));
  await cluster.start(memberId(3), {}, { raft: { ...LEASES, ...third } });
  await until(() => node.leader === 1);
  await node.propose(bytes("a=1"));
  await new Promise<void>((resolve) => clock.after(2 * LEASES.electionTimeoutMs, resolve));
  isCut = true;
  const result = await node.readBarrier().then(
    () => "answered",
    () => "refused",
  );
  return { result, refused };
}

it("a leader answers a read from its lease if all members have leases", async () => {
  expect(await readAlone({})).toEqual({ result: "answered", refused: [] });
});

it.each([{ lease: undefined }, { electionTimeoutMs: 299 }])(
  "a leader uses no lease while a member may vote too early: %o",
  async (third) => {
    expect(await readAlone(third)).toEqual({ result: "refused", refused: [3] });
  },
);
