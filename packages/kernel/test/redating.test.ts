/** Writes that were made with a clock that was ahead get new timestamps, as if they were written again. */
import { hlcFromMs, hlcToMs, toHex, type Intention } from "@lattice/model";
import { weaver } from "@lattice/proto";
import fc from "fast-check";
import { FakeClock, fuzzRuns, signerNamed } from "@lattice/testkit";
import { describe, expect, it } from "vitest";
import { Desk, HOUR_MS, MINUTE_MS } from "../../../test/harness/stores/desk.ts";
import { admitOps, putOps } from "../../../test/harness/stores/ops.ts";
import { picture } from "../../../test/harness/stores/picture.ts";
import { ben } from "../../../test/harness/stores/team.ts";
import { latestAccepted } from "../src/ingest/ingest.ts";
import type { Replica } from "../src/index.ts";

/** Does what a node does when its clock is right again. */
function redate(desk: Desk): boolean {
  const after = latestAccepted(desk.clock.now());
  const tail = desk.replica.withheld.tailAfter(after);
  if (tail === undefined || tail.newestElse > after) return false;
  const shift = tail.newest - hlcFromMs(desk.clock.now());
  desk.replica.redate({ after, shift });
  desk.hlc.reset(desk.replica.log.head.maxTimestamp);
  while (desk.replica.catchUp().more);
  desk.flush();
  return true;
}

/** Returns a copy with everything that may be sent now. */
function twinOf(desk: Desk): Replica {
  const twin = desk.team.replica({ signer: signerNamed("reader"), clock: new FakeClock(desk.others.now()) });
  const { log, offered } = desk.replica;
  const records = [...log.records({ from: 2 })].filter((record) => offered.isOffered(record));
  twin.ingest(records.map(({ intention, signature }) => ({ body: intention.body, signature })));
  return twin;
}

describe("writes that were made while the clock was an hour ahead", () => {
  it("get the correct time, and are accepted at once", () => {
    const desk = new Desk();
    desk.clock.jump(HOUR_MS);
    desk.write("k", "1");
    desk.tick(10 * MINUTE_MS);
    desk.write("k", "2");
    desk.clock.jump(-HOUR_MS);
    desk.write("k", "3");
    expect(redate(desk)).toBe(true);
    desk.connect();
    const twin = twinOf(desk);
    expect(picture(twin)).toEqual(picture(desk.replica));
    expect(twin.log.forkCount()).toBe(0);
    const written = [...desk.replica.log.records({ from: 4 })].map(({ intention }) => intention);
    const minutes = written.map(({ timestamp }) => (hlcToMs(timestamp) - desk.clock.now()) / MINUTE_MS);
    // The distances between them stay the same.
    expect(minutes.map((each) => each.toFixed(1))).toEqual(["-10.0", "-0.0", "0.0"]);
    expect(hlcToMs(desk.write().timestamp)).toBe(desk.clock.now());
  });

  it("replace each other as before: a key has one value and no conflict", () => {
    const desk = new Desk();
    desk.write("k", "before");
    desk.clock.jump(HOUR_MS);
    for (const value of ["1", "2", "3"]) desk.write("k", value);
    desk.clock.jump(-HOUR_MS);
    redate(desk);
    const rows = [...desk.replica.projection.rows("app/keys-losers", undefined, 9)];
    const graves = [...desk.replica.projection.rows("app/keys-graves", undefined, 9)];
    expect([rows.length, graves.length]).toEqual([0, 0]);
  });

  it("can change members and names as well as keys", () => {
    const owner = new Desk(signerNamed("owner"));
    owner.clock.jump(HOUR_MS);
    const carl = signerNamed("carl");
    owner.replica.submit(weaver.Ops.fromBinary(admitOps(carl)), { sign: true });
    owner.clock.jump(-HOUR_MS);
    redate(owner);
    const tip = owner.replica.ownChain.tip().id;
    expect(owner.replica.system.roleNow(carl.publicKey)).toBe(2);
    expect(owner.replica.system.voidReason(tip)).toBe("");
    owner.connect();
    expect(picture(twinOf(owner))).toEqual(picture(owner.replica));
  });

  it("keep their time if a correction would not help", () => {
    const desk = new Desk();
    desk.connect();
    desk.clock.jump(HOUR_MS);
    desk.others.jump(HOUR_MS);
    // Both clocks are wrong in the same way, so this write is sent.
    desk.write();
    desk.clock.jump(-HOUR_MS);
    desk.others.jump(-HOUR_MS);
    const later = desk.write();
    expect(desk.isOffered(later)).toBe(false);
    expect(redate(desk)).toBe(false);
  });

  it("become the same intentions when the correction is repeated after a crash", async () => {
    const desk = new Desk();
    desk.clock.jump(HOUR_MS);
    for (let count = 0; count < 5; count++) desk.write();
    desk.flush();
    await desk.log.flush();
    const redating = { after: latestAccepted(desk.others.now()), shift: hlcFromMs(HOUR_MS) };
    desk.clock.jump(-HOUR_MS);
    desk.replica.redate(redating);
    const ids = () => [...desk.replica.log.ids()].map((id) => toHex(id));
    const first = ids();
    desk.replica = desk.open(desk.log.crash());
    expect(ids()).not.toEqual(first);
    desk.replica.redate(redating);
    expect(ids()).toEqual(first);
    desk.replica.redate(redating);
    expect(ids()).toEqual(first);
  });
});

describe("a log with corrected times", () => {
  it("is valid for other members", () => {
    const action = fc.oneof(
      { weight: 6, arbitrary: fc.constantFrom("a", "b", "c") },
      fc.constantFrom("foreign" as const, "session" as const, "redate" as const),
      fc.integer({ min: -90, max: 90 }).map((minutes) => ({ jump: minutes * MINUTE_MS })),
      fc.nat(20).map((minutes) => ({ pass: minutes * MINUTE_MS })),
    );
    fc.assert(
      fc.property(fc.array(action, { maxLength: 40 }), (actions) => {
        const desk = new Desk();
        let last: Intention = desk.team.first;
        for (const each of actions) {
          if (typeof each === "object" && "jump" in each) desk.clock.jump(each.jump);
          else if (typeof each === "object") desk.tick(each.pass);
          else if (each === "session") {
            desk.connect();
            desk.replica.withheld.countSession(-1);
          } else if (each === "redate") {
            desk.clock.jump(desk.others.now() - desk.clock.now());
            redate(desk);
          } else if (each === "foreign") {
            const heads = desk.replica.log.heads().filter((id) => desk.replica.offered.has(id));
            const condition = heads.filter((id) => toHex(id) !== toHex(last.id));
            const forged = desk.team.forge(ben, last, {
              timestamp: hlcFromMs(desk.others.now()),
              condition,
              ops: putOps("a", "ben's"),
            });
            const { witnessed } = desk.replica.ingest([forged]).report;
            if (witnessed.length > 0) last = forged.intention;
          } else desk.write(each);
        }
        desk.clock.jump(desk.others.now() - desk.clock.now());
        redate(desk);
        desk.connect();
        desk.tick(24 * HOUR_MS);
        desk.replica.reconsiderFloating();
        desk.replica.withheld.release();
        desk.flush();
        expect(picture(twinOf(desk))).toEqual(picture(desk.replica));
      }),
      fuzzRuns(200),
    );
  });
});

describe("a restored backup with a write that the lost log had redated", () => {
  const from = new Desk().replica.log.head.wseq + 1;
  const recordsOf = ({ replica }: Desk) => [...replica.log.records({ from })];

  function copies() {
    const restored = new Desk();
    const lost = new Desk();
    for (const each of [restored, lost]) {
      each.clock.jump(HOUR_MS);
      each.write("k", "in the backup");
      each.flush();
      each.clock.jump(-HOUR_MS);
    }
    redate(lost);
    restored.tick(MINUTE_MS);
    return { restored, lost };
  }

  function pull(desk: Desk, other: Desk): void {
    for (const each of [desk, other]) each.flush();
    desk.replica.ingest(
      recordsOf(other).map(({ intention, signature }) => ({ body: intention.body, signature })),
    );
  }

  it("does not repeat it if both have written since", () => {
    const { restored, lost } = copies();
    lost.write("k", "lost");
    redate(restored);
    restored.write("k", "new");
    pull(restored, lost);
    expect(recordsOf(restored).map(({ intention }) => intention.seq)).toEqual([1, 2, 2]);
    restored.connect();
    expect(picture(twinOf(restored))).toEqual(picture(restored.replica));
  });

  it("does not repeat it if both have given their last write the same date", () => {
    const restored = new Desk();
    const lost = new Desk();
    const bens = new Desk(ben);
    bens.tick(3 * MINUTE_MS);
    bens.write();
    for (const each of [restored, lost]) {
      each.clock.jump(HOUR_MS);
      each.write("k", "1");
      pull(each, bens);
      each.write("k", "2");
      each.flush();
      each.clock.jump(-HOUR_MS);
      each.tick(each === restored ? MINUTE_MS : 0);
      redate(each);
      each.write("k", each === restored ? "new" : "lost");
    }
    pull(restored, lost);
    expect(recordsOf(restored).map(({ intention }) => intention.seq)).toEqual([1, 1, 2, 3, 3]);
  });

  it("keeps the date of a new write that is right", () => {
    const { restored, lost } = copies();
    restored.tick(48 * HOUR_MS);
    const { timestamp } = restored.write("k", "new");
    pull(restored, lost);
    expect(recordsOf(restored).map(({ intention }) => intention.timestamp)).toEqual([
      recordsOf(lost)[0]!.intention.timestamp,
      timestamp,
    ]);
  });

  it("dates its next write after it, although its clock is a little behind", () => {
    const { restored, lost } = copies();
    restored.clock.jump(-MINUTE_MS - 500);
    redate(restored);
    pull(restored, lost);
    expect(restored.write().timestamp).toBeGreaterThan(recordsOf(lost)[0]!.intention.timestamp);
  });

  it("dates no new write before one of another member that it replaces", () => {
    const { restored, lost } = copies();
    const bens = new Desk(ben);
    bens.tick(MINUTE_MS);
    bens.write("k", "of Ben");
    pull(restored, bens);
    restored.write("k", "new");
    pull(restored, lost);
    restored.connect();
    expect(picture(twinOf(restored))).toEqual(picture(restored.replica));
  });
});

describe("writes that another copy of the log has redated, and whose end arrives first", () => {
  it.each(["adopts", "redates"])("do not float once this copy %s the rest", (how) => {
    const desk = new Desk();
    const copy = new Desk();
    for (const each of [desk, copy]) {
      // The first write cannot move back as far as the second.
      for (const value of ["1", "2"]) {
        each.clock.jump(HOUR_MS);
        each.write("k", value);
        each.flush();
      }
      each.clock.jump(-2 * HOUR_MS);
    }
    redate(copy);
    copy.write("k", "3");
    copy.flush();
    const [first, ...end] = [...copy.replica.log.records({ from: copy.replica.log.head.wseq - 2 })].map(
      ({ intention, signature }) => ({ body: intention.body, signature }),
    );
    desk.replica.ingest(end);
    expect(desk.replica.floating.count).toBe(2);

    if (how === "adopts") desk.replica.ingest([first!]);
    else redate(desk);
    while (desk.replica.catchUp().more);
    expect(desk.replica.floating.count).toBe(0);
    expect(desk.replica.ownChain.missing()).toBeUndefined();
    expect(picture(desk.replica)).toEqual(picture(copy.replica));
  });
});
