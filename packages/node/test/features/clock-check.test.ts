import { say, type PubKey } from "@lattice/model";
import { FakeClock } from "@lattice/testkit";
import { describe, expect, it } from "vitest";
import { Mesh } from "../../../../test/harness/nodes/mesh.ts";
import { createRoot, share } from "../../../../test/harness/nodes/steps.ts";
import { ClockCheck, clockText } from "../../src/stores/clocks/clock-check.ts";

const MINUTE_MS = 60_000;
const HOUR_MS = 3_600_000;
const peers = [1, 2, 3, 4].map((byte) => new Uint8Array(32).fill(byte) as PubKey);

function checkOf(...aheadMs: number[]): { clock: FakeClock; check: ClockCheck } {
  const clock = new FakeClock();
  const check = new ClockCheck(clock);
  for (const [at, ms] of aheadMs.entries()) check.note(peers[at]!, ms);
  return { clock, check };
}

describe("a node's clock", () => {
  it("is considered correct if no peer disagrees", () => {
    expect(checkOf().check.difference()).toBeUndefined();
    expect(checkOf(2_000, -3_000).check.difference()).toBeUndefined();
  });

  it("differs from that of its only peer, without a verdict on which is wrong", () => {
    const { clock, check } = checkOf(-HOUR_MS);
    expect(check.difference()).toEqual({ aheadMs: HOUR_MS, peers: [peers[0]] });
    expect(check.now()).toBe(clock.now() - HOUR_MS);
  });

  it("is wrong if most peers agree on another time, even if one of them lies", () => {
    expect(checkOf(HOUR_MS, HOUR_MS + 2_000).check.difference()?.aheadMs).toBe(-HOUR_MS);
    expect(checkOf(HOUR_MS, -90 * HOUR_MS, HOUR_MS).check.difference()).toEqual({
      aheadMs: -HOUR_MS,
      peers: [peers[0], peers[2]],
    });
  });

  it("is correct if one peer disagrees and another agrees", () => {
    expect(checkOf(HOUR_MS, 1_000).check.difference()).toBeUndefined();
    expect(checkOf(-HOUR_MS, 1_000, -2_000).check.difference()).toBeUndefined();
  });

  it("is not compared with answers from before it was set, or from long ago", () => {
    const { clock, check } = checkOf(-HOUR_MS);
    clock.jump(-HOUR_MS);
    expect(check.difference()).toBeUndefined();
    clock.jump(HOUR_MS);
    expect(check.difference()?.aheadMs).toBe(HOUR_MS);
    clock.advance(2 * MINUTE_MS);
    expect(check.difference()).toBeUndefined();
    expect(check.now()).toBe(clock.now());
  });

  it("is checked again after it was set, while the peers' time runs on", () => {
    const { clock, check } = checkOf(1_000);
    const othersMs = clock.now() + 1_000;
    clock.jump(HOUR_MS);
    clock.advance(10_000);
    expect(check.now()).toBe(othersMs + 10_000);
    // Waking from sleep looks the same, so there is no warning yet.
    expect([check.difference(), check.isRight]).toEqual([undefined, undefined]);
    check.noteUnanswered();
    expect(check.isRight).toBe(false);
    check.note(peers[0]!, 1_000 - HOUR_MS);
    expect(check.difference()?.aheadMs).toBe(HOUR_MS - 1_000);
    clock.jump(-HOUR_MS);
    expect([check.now(), check.isRight]).toEqual([othersMs + 10_000, undefined]);
    clock.advance(2 * MINUTE_MS);
    expect([check.now(), check.isRight]).toEqual([clock.now(), true]);
  });

  it("has a warning that says how far it is off, and in which direction", () => {
    const nameOf = () => "ann";
    expect(clockText({ aheadMs: HOUR_MS, peers: peers.slice(0, 1) }, nameOf)).toBe(
      "this computer's clock is 1 hour ahead of ann's: correct the one that is wrong; until then, others do not see new writes of this node",
    );
    expect(clockText({ aheadMs: -2 * MINUTE_MS, peers: peers.slice(0, 3) }, nameOf)).toBe(
      "this computer's clock is 2 minutes behind those of 3 other members: correct it",
    );
  });
});

describe("two nodes whose clocks differ", () => {
  it("both warn as soon as they are connected", async () => {
    await using mesh = new Mesh();
    const his = mesh.device("ben").clock;
    his.jump(-2 * MINUTE_MS);
    const ann = await mesh.node("ann");
    const ben = await mesh.node("ben");
    await ann.setName("ann");
    const notes = await createRoot(ann);
    const copy = await share(ann, notes, ben);
    expect(ben.clockAheadMs()).toBeCloseTo(-2 * MINUTE_MS, -1);
    expect(ben.warnings().map((each) => say(each))).toEqual([
      expect.stringContaining("2 minutes behind ann's"),
    ]);
    expect(ben.storeWarnings(copy)).toEqual(ben.warnings());
    expect(ann.clockAheadMs()).toBeCloseTo(2 * MINUTE_MS, -1);
    his.jump(2 * MINUTE_MS);
    expect(ben.warnings()).toEqual([]);
    await ann.sync(notes);
    expect([ann.clockAheadMs(), ben.clockAheadMs()]).toEqual([0, 0]);
  });
});
