import type { Store } from "@lattice/kernel";
import { bytesKey, equalBytes, parentsOf, signIntention } from "@lattice/model";
import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { FakeClock, fuzzRuns } from "@lattice/testkit";
import { setOf, stateOf } from "../../../test/harness/stores/picture.ts";
import { connect, talk, talkAll } from "../../../test/harness/stores/sessions.ts";
import { put, Team, type Crafted } from "../../../test/harness/stores/team.ts";
import { atRest } from "../../../test/harness/stores/wire.ts";

type Step =
  | { readonly kind: "write"; readonly who: number; readonly key: number; readonly count: number }
  | { readonly kind: "talk"; readonly a: number; readonly b: number; readonly cut: number | undefined }
  | { readonly kind: "backup"; readonly who: number }
  | { readonly kind: "restore"; readonly who: number };

function steps(nodes: number): fc.Arbitrary<Step[]> {
  const who = fc.nat(nodes - 1);
  const cut = fc.option(fc.nat(40), { nil: undefined });
  const step = fc.oneof(
    {
      weight: 6,
      arbitrary: fc.record({
        kind: fc.constant("write" as const),
        who,
        key: fc.nat(2),
        count: fc.integer({ min: 1, max: 4 }),
      }),
    },
    { weight: 4, arbitrary: fc.record({ kind: fc.constant("talk" as const), a: who, b: who, cut }) },
    { weight: 1, arbitrary: fc.record({ kind: fc.constant("backup" as const), who }) },
    { weight: 2, arbitrary: fc.record({ kind: fc.constant("restore" as const), who }) },
  );
  return fc.array(step, { maxLength: 25 });
}

/** Plays a history. After each session that is not cut, the two stores must be equal. */
async function play(team: Team, stores: Store[], history: readonly Step[]): Promise<void> {
  const backups = new Map<number, Store>();
  let writes = 0;
  for (const step of history) {
    team.clock.advance(1);
    if (step.kind === "write") {
      // In one turn, so that only the last write is signed.
      await Promise.all(
        Array.from({ length: step.count }, () => put(stores[step.who]!, `k${step.key}`, `v${writes++}`)),
      );
    } else if (step.kind === "backup") {
      backups.set(step.who, await team.copy(stores[step.who]!, step.who));
    } else if (step.kind === "restore") {
      const backup = backups.get(step.who);
      if (backup !== undefined) stores[step.who] = await team.copy(backup, step.who);
    } else if (step.a !== step.b) {
      const { a, b, cut } = step;
      await talk(stores[a]!, stores[b]!, team.clock, (count) => cut === undefined || count < cut);
      if (cut === undefined) expect(stateOf(stores[a]!)).toBe(stateOf(stores[b]!));
    }
  }
}

describe("sessions between copies of a store", () => {
  it("make any histories equal, with forks and with connections cut after any frame", async () => {
    const teams = [2, 3, 4].map((count) => new Team(count));
    const histories = fc
      .constantFrom(...teams)
      .chain((team) => steps(team.signers.length).map((history) => ({ team, history })));
    await fc.assert(
      fc.asyncProperty(histories, async ({ team, history }) => {
        const stores = await Promise.all(team.signers.map((_, index) => team.member(index)));
        await play(team, stores, history);
        await talkAll(stores, team.clock);
        for (const store of stores) expect(stateOf(store)).toBe(stateOf(stores[0]!));
        for (const store of stores) expect(store.rejectedByReason.size).toBe(0);
      }),
      fuzzRuns(80),
    );
  });

  it("need one session to make any two causally closed parts of a history equal", async () => {
    const team = new Team(4);
    const whole = await partedHistory(team);
    const base = (await team.member(0)).log.head.wseq;
    const records = [...whole.log.records({ from: base + 1 })];
    // In a log, a later signature covers most intentions. To offer only some of them, each one needs its own.
    const offered = records.map(({ intention }) => {
      const signer = team.signers.find(({ publicKey }) => equalBytes(publicKey, intention.author))!;
      return { body: intention.body, signature: signIntention(signer, intention.hash) };
    });
    const part = fc.array(fc.boolean(), { minLength: records.length, maxLength: records.length });
    await fc.assert(
      fc.asyncProperty(part, part, async (one, two) => {
        const stores = await Promise.all([team.member(1), team.member(2)]);
        for (const [at, wanted] of [one, two].entries()) {
          const held = new Set<string>();
          // Backwards, so that the parents of each chosen intention are already marked.
          for (const [index, { intention }] of [...records.entries()].toReversed()) {
            if (wanted[index] !== true && !held.has(bytesKey(intention.id))) continue;
            for (const id of [intention.id, ...parentsOf(intention)]) held.add(bytesKey(id));
          }
          const items = records.flatMap(({ intention }, index) =>
            held.has(bytesKey(intention.id)) ? [offered[index]!] : [],
          );
          const report = await stores[at]!.ingest(items);
          expect(report.witnessed.length).toBe(items.length);
        }
        await talk(stores[0], stores[1], team.clock);
        expect(stateOf(stores[0])).toBe(stateOf(stores[1]));
      }),
      fuzzRuns(40),
    );
  });

  it("exchange two branches of one author, and both can continue", async () => {
    const team = new Team(3);
    const author = await team.member(0);
    await put(author, "k", "before");
    const backup = await team.copy(author, 0);
    const left = await team.member(1);
    const right = await team.member(2);
    for (let write = 0; write < 5; write++) await put(author, "k", `left ${write}`);
    for (let write = 0; write < 9; write++) await put(backup, "k", `right ${write}`);
    await talk(author, left, team.clock);
    await talk(backup, right, team.clock);
    await talk(left, right, team.clock);
    expect(stateOf(left)).toBe(stateOf(right));
    expect(left.log.forkCount()).toBe(1);
    await talk(backup, left, team.clock);
    await put(backup, "k", "after");
    await talk(backup, right, team.clock);
    expect(stateOf(backup)).toBe(stateOf(right));
  });

  it("exchange more than 64 heads of many authors", async () => {
    const team = new Team(150);
    const a = await team.member(0);
    const b = await team.member(1);
    const writes = team.signers.map((signer, index) =>
      team.craft({ signer, key: `k${index % 20}`, timestamp: later(a, index) }),
    );
    await a.ingest(writes.slice(2, 80));
    await b.ingest(writes.slice(60));
    expect(a.log.heads().length).toBeGreaterThan(64);
    await talk(a, b, team.clock);
    expect(stateOf(a)).toBe(stateOf(b));
    await put(a, "k", "on all of them");
    expect(a.log.heads().length).toBe(1);
    await talk(a, b, team.clock);
    expect(stateOf(a)).toBe(stateOf(b));
  });

  it("send many owed batches while both sides write", async () => {
    const team = new Team(2);
    const a = await team.member(0);
    const b = await team.member(1);
    const large = "x".repeat(524_288);
    for (let write = 0; write < 6; write++) await put(a, `a${write}`, large);
    const { wire, end } = connect(a, b, team.clock);
    let batches = 0;
    wire.passes = () => {
      if (batches === 6 || wire.count("batch", 0) === batches) return true;
      batches = wire.count("batch", 0);
      void put(a, `during ${batches}`, "a");
      void put(b, `during ${batches}`, "b");
      return true;
    };
    await atRest(wire);
    expect(batches).toBe(6);
    expect(stateOf(a)).toBe(stateOf(b));
    await end();
  });

  it("send any amount of writes from one turn", async () => {
    const team = new Team(2);
    const a = await team.member(0);
    const b = await team.member(1);
    const large = "x".repeat(524_288);
    const live = connect(a, b, team.clock);
    await atRest(live.wire);
    // More than fits into a frame, although one signature could cover all of it.
    await Promise.all(Array.from({ length: 12 }, (_, write) => put(a, `a${write}`, large)));
    await atRest(live.wire);
    expect(live.wire.ends[0].isBroken).toBe(false);
    expect(stateOf(a)).toBe(stateOf(b));
    await live.end();
    await Promise.all(Array.from({ length: 3000 }, (_, write) => put(b, `b${write % 7}`, `${write}`)));
    await talk(a, b, team.clock);
    expect(stateOf(a)).toBe(stateOf(b));
  });

  it("send a fork among owed intentions once and completely", async () => {
    const team = new Team(3);
    const a = await team.member(0);
    const b = await team.member(1);
    const signer = team.signers[2]!;
    const value = new Uint8Array(700_000);
    let at = later(a, 1);
    const write = (prev: Crafted | undefined) => team.craft({ signer, prev, value, timestamp: at++ });
    const first = write(undefined);
    const left = [write(first)];
    const right = [write(first), write(first)];
    left.push(write(left[0]));
    for (const crafted of [first, ...left, ...right]) await a.ingest([crafted]);
    const wire = await talk(a, b, team.clock);
    expect(stateOf(a)).toBe(stateOf(b));
    expect(wire.count("batch")).toBe(5);
    expect(wire.count("reconcile")).toBe(0);
  });
});

describe("an intention that one side holds back because its timestamp is ahead", () => {
  it("only causes periodic comparisons until its time has come", async () => {
    const team = new Team(3);
    const ahead = new FakeClock();
    ahead.advance(10 * 60_000);
    const a = await team.member(0, { clock: ahead });
    const b = await team.member(1);
    const future = team.craft({
      signer: team.signers[2]!,
      timestamp: BigInt(team.clock.now() + 6 * 60_000) << 16n,
    });
    expect((await a.ingest([future])).witnessed.length).toBe(1);
    const { wire, sides, end } = connect(a, b, team.clock);
    await atRest(wire);
    expect(b.replica.floating.count).toBe(1);
    for (let interval = 0; interval < 4; interval++) {
      const before = wire.kinds.length;
      team.clock.advance(30_000);
      await atRest(wire);
      expect(wire.kinds.length - before).toBeLessThan(30);
    }
    const asked = sides.map(({ session }) => session.syncNow());
    await atRest(wire);
    expect((await Promise.all(asked)).map(({ same }) => same)).toEqual([false, false]);
    team.clock.advance(2 * 60_000);
    await b.reconsider();
    await atRest(wire);
    expect(stateOf(a)).toBe(stateOf(b));
    const again = sides.map(({ session }) => session.syncNow());
    await atRest(wire);
    expect((await Promise.all(again)).map(({ same }) => same)).toEqual([true, true]);
    await end();
  });
});

it("sends what it has withheld for long with the first comparison after that ends", async () => {
  const team = new Team(2);
  const a = await team.member(0);
  const b = await team.member(1);
  let mayRead = false;
  const { wire, end } = connect(a, b, team.clock, [{ mayRead: () => mayRead }, {}]);
  await atRest(wire);
  await put(a, "k", "v");
  const compare = async () => {
    team.clock.advance(30_000);
    await atRest(wire);
  };
  for (let count = 0; count < 12; count++) await compare();
  expect(setOf(b)).not.toBe(setOf(a));
  mayRead = true;
  await compare();
  expect(setOf(b)).toBe(setOf(a));
  await end();
});

/** Returns a history of four authors that synced from time to time. One of them forked. */
async function partedHistory(team: Team): Promise<Store> {
  const stores = await Promise.all(team.signers.map((_, index) => team.member(index)));
  let backup: Store | undefined;
  for (let write = 0; write < 24; write++) {
    team.clock.advance(1);
    await put(stores[write % 4]!, `k${write % 3}`, `v${write}`);
    if (write % 5 === 0) await talk(stores[write % 4]!, stores[(write + 1) % 4]!, team.clock);
    if (write === 11) backup = await team.copy(stores[3]!, 3);
  }
  await put(backup!, "k0", "a fork");
  await put(backup!, "k1", "that goes on");
  stores.push(backup!);
  await talkAll(stores, team.clock);
  expect(setOf(stores[0]!)).toBe(setOf(backup!));
  return stores[0]!;
}

function later(store: Store, by: number): bigint {
  return store.log.head.maxTimestamp + BigInt(by);
}
