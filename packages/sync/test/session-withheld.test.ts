/** Tests writes that a node made while its clock was ahead. Peers would hold these back. */
import { hlcFromMs } from "@lattice/model";
import { FakeClock } from "@lattice/testkit";
import { describe, expect, it } from "vitest";
import { setOf, stateOf } from "../../../test/harness/stores/picture.ts";
import { connect } from "../../../test/harness/stores/sessions.ts";
import { put, Team } from "../../../test/harness/stores/team.ts";
import { atRest } from "../../../test/harness/stores/wire.ts";
import { peerDigest } from "../src/index.ts";
import { FakePeer } from "./fake-peer.ts";

const HOUR_MS = 3_600_000;

async function desk() {
  const team = new Team(2);
  const clock = new FakeClock();
  const hers = await team.member(0, { clock, othersNow: () => team.clock.now() });
  return { team, clock, hers, his: await team.member(1) };
}

describe("a write that is too far ahead of the peers' clocks", () => {
  it("is not sent, and the sets count as equal", async () => {
    const { team, clock, hers, his } = await desk();
    await put(hers, "k", "timely");
    clock.jump(HOUR_MS);
    await put(hers, "k", "ahead");
    const { wire, sides, end } = connect(hers, his, team.clock);
    await atRest(wire);
    expect(his.replica.floating.count).toBe(0);
    expect(his.log.head.wseq).toBe(hers.log.head.wseq - 1);
    expect((await sides[0].session.syncNow()).same).toBe(true);
    expect(await peerDigest(sides[1].session)).toMatchObject({ sameSet: false });
    expect(wire.count("reconcile")).toBe(0);
    await put(hers, "k", "still ahead");
    await put(his, "k", "his");
    await atRest(wire);
    expect(his.log.head.wseq).toBe(hers.log.head.wseq - 2);
    await end();
  });

  it("is sent once when its time has come, in the current session", async () => {
    const { team, clock, hers, his } = await desk();
    clock.jump(HOUR_MS);
    const { wire, sides, end } = connect(hers, his, team.clock);
    await atRest(wire);
    for (let write = 0; write < 3; write++) await put(hers, "k", `${write}`);
    await put(his, "k", "his");
    await atRest(wire);
    expect(sides[0].session.sent).toBe(0);
    for (const each of [team.clock, clock]) each.jump(HOUR_MS);
    await hers.history.unsent.release();
    await atRest(wire);
    expect(stateOf(his)).toBe(stateOf(hers));
    expect(sides[0].session.sent).toBe(3);
    await end();
  });

  it("is sent in the next session if its time has come by then", async () => {
    const { team, clock, hers, his } = await desk();
    clock.jump(HOUR_MS);
    await put(hers, "k", "ahead");
    // Both hellos are equal, since hers leaves out the writes that she has offered to nobody.
    team.clock.jump(HOUR_MS);
    const { wire, sides, end } = connect(hers, his, team.clock);
    await atRest(wire);
    expect(setOf(his)).toBe(setOf(hers));
    expect([wire.count("frontier"), sides[0].session.sent]).toEqual([0, 1]);
    await end();
  });
});

describe("an older copy of a log", () => {
  it("sends its new write, but not the one that the other copy has redated", async () => {
    const { team, clock, hers, his } = await desk();
    const lost = await team.member(0, { clock, othersNow: () => team.clock.now() });
    clock.jump(HOUR_MS);
    for (const each of [hers, lost]) await put(each, "k", "ahead");
    await lost.history.unsent.redate({ after: hlcFromMs(team.clock.now() + 1), shift: hlcFromMs(HOUR_MS) });
    await put(hers, "k", "new");
    for (const each of [lost, hers]) {
      const { wire, end } = connect(each, his, team.clock);
      await atRest(wire);
      await end();
      team.clock.jump(HOUR_MS);
    }
    expect([setOf(his), his.log.head.wseq]).toEqual([setOf(hers), lost.log.head.wseq + 1]);
  });

  it("misses nothing if the peer has its unsent writes, and it writes while it releases them", async () => {
    const team = new Team(2);
    let flushing = Promise.resolve();
    const hers = await team.member(0, { disk: () => flushing });
    await put(hers, "k", "sent by the other copy");
    const tips = hers.log.tips();
    const disk = Promise.withResolvers<void>();
    flushing = disk.promise;
    const fake = new FakePeer(hers, team.clock, team.signers[1]!.publicKey);
    await fake.hello();
    await fake.say({ oneofKind: "frontier", frontier: { tips, last: true } });
    await fake.rest();
    const writing = put(hers, "k", "meanwhile");
    disk.resolve();
    await writing;
    await fake.rest();
    expect(hers.gate.find("missing-own-writes")).toBeUndefined();
    expect(hers.history.tips()).toEqual(hers.log.tips());
    fake.session.close();
    await fake.ended;
  });

  it("takes writes after a session that has ended during the release", async () => {
    const team = new Team(2);
    let flushing = Promise.resolve();
    const hers = await team.member(0, { disk: () => flushing });
    await put(hers, "k", "sent by the other copy");
    const tip = hers.ownChain.tip();
    const tips = [tip, { ...tip, seq: tip.seq + 1, id: tip.id.map((byte) => byte ^ 1) }];
    const disk = Promise.withResolvers<void>();
    flushing = disk.promise;
    const fake = new FakePeer(hers, team.clock, team.signers[1]!.publicKey);
    await fake.hello();
    await fake.say({ oneofKind: "frontier", frontier: { tips, last: true } });
    await fake.rest();
    fake.session.close();
    disk.resolve();
    await fake.ended;
    await fake.rest();
    expect(hers.gate.find("missing-own-writes")).toBeUndefined();
  });

  it("does not withhold what the other copy has sent", async () => {
    const { team, clock, hers, his } = await desk();
    clock.jump(HOUR_MS);
    await put(hers, "k", "ahead");
    for (const each of [team.clock, clock]) each.jump(HOUR_MS);
    const copy = await team.member(0, { clock, othersNow: () => team.clock.now() });
    for (const { intention, signature } of hers.log.records({ from: 2 }))
      await copy.ingest([{ body: intention.body, signature }]);
    const first = connect(copy, his, team.clock);
    await atRest(first.wire);
    await first.end();
    expect(setOf(his)).toBe(setOf(copy));
    team.clock.jump(-HOUR_MS);
    const { wire, end } = connect(hers, his, team.clock);
    await atRest(wire);
    expect(hers.replica.offered.unoffered).toBeUndefined();
    await end();
  });
});
