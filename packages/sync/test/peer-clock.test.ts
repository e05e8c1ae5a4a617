import { FakeClock } from "@lattice/testkit";
import { describe, expect, it } from "vitest";
import { connect } from "../../../test/harness/stores/sessions.ts";
import { Team } from "../../../test/harness/stores/team.ts";
import { atRest } from "../../../test/harness/stores/wire.ts";
import { PeerClock } from "../src/peer-clock.ts";

const HOUR_MS = 3_600_000;

describe("a peer's clock", () => {
  it("is ahead by the difference between its time and this node's", () => {
    const clock = new FakeClock();
    expect(new PeerClock(clock).aheadMs(clock.now() + HOUR_MS)).toBe(HOUR_MS);
    expect(new PeerClock(clock).aheadMs(clock.now() - HOUR_MS)).toBe(-HOUR_MS);
  });

  it("does not count as behind if its answer was slow", () => {
    const clock = new FakeClock();
    const peer = new PeerClock(clock);
    peer.aheadMs(clock.now());
    peer.noteAsked();
    const toldMs = clock.now() + 1_000;
    clock.advance(200_000);
    expect(peer.aheadMs(toldMs)).toBe(0);
    // Without a question, the time in transit is unknown.
    expect(peer.aheadMs(toldMs)).toBe(-199_000);
  });

  it("is asked for at once if a question shows that one of the clocks was set", async () => {
    const team = new Team(2);
    const his = new FakeClock();
    const stores = [await team.member(0), await team.member(1)] as const;
    const heard: number[] = [];
    const { wire, sides, end } = connect(...stores, team.clock, [
      { clock: new FakeClock(), onClock: (aheadMs) => heard.push(aheadMs) },
      { clock: his },
    ]);
    await atRest(wire);
    his.jump(HOUR_MS);
    void sides[1].session.syncNow();
    await atRest(wire);
    expect(heard.at(-1)).toBe(HOUR_MS);
    his.jump(-HOUR_MS);
    void sides[1].session.syncNow();
    await atRest(wire);
    expect(heard.at(-1)).toBe(0);
    await end();
  });

  it("is sent with the hello and with each answer", async () => {
    const team = new Team(2);
    const hers = new FakeClock();
    const his = new FakeClock();
    const stores = [await team.member(0), await team.member(1)] as const;
    his.jump(HOUR_MS);
    const heard: number[][] = [[], []];
    const { wire, sides, end } = connect(...stores, team.clock, [
      { clock: hers, onClock: (aheadMs) => heard[0]!.push(aheadMs) },
      { clock: his, onClock: (aheadMs) => heard[1]!.push(aheadMs) },
    ]);
    await atRest(wire);
    expect(new Set(heard[0])).toEqual(new Set([HOUR_MS]));
    expect(new Set(heard[1])).toEqual(new Set([-HOUR_MS]));
    his.jump(-HOUR_MS);
    heard[0]!.length = 0;
    await sides[0].session.syncNow();
    expect(heard[0]).toEqual([0]);
    await end();
  });
});

it("a clock that is set ahead between a question and its answer is not taken for a slow connection", () => {
  const time = { wallMs: 1_000_000, steadyMs: 0 };
  const peerClock = new PeerClock({
    now: () => time.wallMs,
    steadyMs: () => time.steadyMs,
    after: () => () => {},
  });
  time.wallMs += 3_600_000 + 20;
  time.steadyMs += 20;
  expect(peerClock.aheadMs(1_000_010)).toBe(-3_600_000 + 10);
});
