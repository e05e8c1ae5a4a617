import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { logIndex } from "@lattice/raft";
import { Progress } from "../src/leader/progress.ts";
import { Inflights } from "../src/leader/inflights.ts";
import { snapshotOf } from "./harness/alone.ts";

function progress(next: number): Progress {
  const inflights = new Inflights({ countMax: 4, bytesMax: 100 });
  return new Progress({ next: logIndex(next), nowMs: 0, inflights });
}

describe("a probe", () => {
  it("moves back to the last entry that can match, and can send again", () => {
    const probe = progress(9);
    probe.isPaused = true;
    expect(probe.rejected(logIndex(8), logIndex(4))).toBe(true);
    expect([probe.next, probe.isPaused]).toEqual([5, false]);
  });

  it("ignores replies to anything but its last message", () => {
    const probe = progress(9);
    expect(probe.rejected(logIndex(7), logIndex(1))).toBe(false);
    expect(probe.next).toBe(9);
  });

  it("moves back by at least one entry", () => {
    const probe = progress(9);
    probe.rejected(logIndex(8), logIndex(8));
    expect(probe.next).toBe(8);
  });

  it("is not repeated at once if the follower has lost what it acknowledged", () => {
    const probe = progress(9);
    probe.accepted(logIndex(8));
    probe.isPaused = true;
    probe.rejected(logIndex(8), logIndex(4));
    expect([probe.next, probe.isPaused]).toEqual([9, true]);
  });
});

describe("replication", () => {
  it("starts after the last acknowledged entry", () => {
    const follower = progress(9);
    follower.accepted(logIndex(5));
    follower.becomeReplicate();
    expect([follower.state, follower.match, follower.next]).toEqual(["replicate", 5, 6]);
  });

  it("returns to probing after a lost message, and forgets the messages in flight", () => {
    const follower = progress(6);
    follower.accepted(logIndex(5));
    follower.becomeReplicate();
    follower.next = logIndex(9);
    follower.inflights.add(logIndex(8), 1);
    expect(follower.rejected(logIndex(7), logIndex(5))).toBe(true);
    expect([follower.state, follower.next, follower.inflights.count]).toEqual(["probe", 6, 0]);
  });

  it("ignores an old rejection", () => {
    const follower = progress(6);
    follower.accepted(logIndex(5));
    follower.becomeReplicate();
    expect(follower.rejected(logIndex(4), logIndex(1))).toBe(false);
    expect(follower.state).toBe("replicate");
  });
});

it("property: the next entry to send is always after the acknowledged ones, which never decrease", () => {
  const index = fc.integer({ min: 0, max: 12 }).map(logIndex);
  const step = fc.oneof(
    fc.record({ do: fc.constant("accepted" as const), index }),
    fc.record({ do: fc.constant("rejected" as const), index, hint: index }),
    fc.record({ do: fc.constantFrom("replicate" as const, "snapshot" as const, "probe" as const), index }),
  );
  fc.assert(
    fc.property(fc.array(step, { maxLength: 40 }), (steps) => {
      let each = progress(5);
      for (const what of steps) {
        const { match } = each;
        if (what.do === "accepted") each.accepted(what.index);
        else if (what.do === "rejected") each.rejected(what.index, what.hint);
        else if (what.do === "replicate") each.becomeReplicate();
        else if (what.do === "probe") each.becomeProbe(what.index);
        else {
          each.becomeSnapshot();
          each.beginSnapshot(snapshotOf("12:2"));
        }
        expect(each.next).toBeGreaterThan(each.match);
        expect(each.match).toBeGreaterThanOrEqual(match);
        expect(each.outgoing === undefined).toBe(each.state !== "snapshot");
        const copy = each.clone();
        expect(copy).toEqual(each);
        each = copy;
      }
    }),
  );
});
