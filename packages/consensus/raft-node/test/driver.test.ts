import { setImmediate as turn } from "node:timers/promises";
import { EntryKind, logIndex, memberId, membershipOf, Raft, term } from "@lattice/raft";
import { MemoryRaftStorage } from "@lattice/raft/testing";
import { FakeClock } from "@lattice/testkit";
import { expect, it } from "vitest";
import { Driver } from "../src/driver.ts";

const ONE = memberId(1);
const TWO = memberId(2);
const LEADER = memberId(3);
const TICK_MS = 50;

/** A follower whose writes end when the test says so. */
function follower() {
  const clock = new FakeClock();
  const events: string[] = [];
  const writes: (() => void)[] = [];
  const log = new MemoryRaftStorage();
  const base = { index: logIndex(1), term: term(1) };
  const snapshot = { ...base, membership: membershipOf([ONE, TWO, LEADER]), sizeBytes: 0, checksum: 0 };
  const persisted = {
    ...log.persisted,
    hardState: { ...log.persisted.hardState, term: term(1), commit: base.index },
    base,
    snapshot,
  };
  log.write = ({ entries = [] }) => {
    events.push(`write ${entries.map(({ index }) => index).join()}`);
    return new Promise((resolve) => writes.push(resolve));
  };
  const nothing = async () => {};
  const driver = new Driver({
    raft: new Raft({ id: ONE, persisted, applied: base.index, random: () => 0.5, nowMs: clock.now() }),
    log,
    tickMs: TICK_MS,
    ports: {
      clock: { nowMs: () => clock.now(), after: (ms, callback) => clock.after(ms === 0 ? 1 : ms, callback) },
      network: { send: ({ type }) => events.push(type), flush: () => {} },
      steps: { keep: nothing, stage: nothing, adopt: nothing },
      enter: () => {},
      readsAnswered: () => {},
      apply: (entries) => events.push(`apply ${entries.map(({ index }) => index).join()}`),
      leave: () => {},
      sendChunk: () => {},
      failed: (error) => events.push(error.message),
    },
  });
  return {
    driver,
    clock,
    takeEvents: () => events.splice(0),
    /** Passes an entry of the leader, which has committed those before it, and runs one turn. */
    append: (index: number) => {
      const entry = {
        index: logIndex(index),
        term: term(1),
        kind: EntryKind.DATA,
        data: Uint8Array.of(1),
        membership: undefined,
      };
      const before = { prevIndex: logIndex(index - 1), prevTerm: term(1), commit: logIndex(index - 1) };
      driver.input((raft) =>
        raft.step({
          type: "append",
          from: LEADER,
          to: ONE,
          term: term(1),
          ...before,
          entries: [entry],
          round: 0,
        }),
      );
      clock.advance(1);
    },
    endWrite: async () => {
      writes.shift()!();
      await turn();
    },
  };
}

it("a follower acknowledges a fast write before it applies earlier entries", async () => {
  const { append, endWrite, takeEvents } = follower();
  append(2);
  await endWrite();
  append(3);
  await endWrite();
  expect(takeEvents()).toEqual(["write 2", "append-reply", "write 3", "append-reply", "apply 2"]);
});

it("neither a slow write nor further entries delay applying for more than a turn", async () => {
  const { append, endWrite, takeEvents, clock } = follower();
  append(2);
  await endWrite();
  append(3);
  clock.advance(1);
  expect(takeEvents().slice(2)).toEqual(["write 3", "apply 2"]);
  await endWrite();
  append(4);
  append(5);
  expect(takeEvents()).toEqual(["append-reply", "write 4", "apply 3"]);
});

it("an election does not wait for the next tick", async () => {
  const { append, endWrite, takeEvents, clock, driver } = follower();
  append(2);
  await endWrite();
  takeEvents();
  driver.input((raft) => raft.peerLost(LEADER));
  clock.advance(9);
  expect(takeEvents()).toEqual([]);
  clock.advance(1);
  expect(takeEvents()).toEqual(["request-vote", "request-vote"]);
});
