import { HybridClock, toHex, utf8, type Signer } from "@lattice/model";
import {
  defineJsonStore,
  defineOrderedStore,
  Refusal,
  type JsonState,
  type JsonStateReader,
  type JsonStoreType,
  type StateTx,
} from "@lattice/store";
import { FakeClock, signerNamed } from "@lattice/testkit";
import { describe, expect, it } from "vitest";
import { picture } from "../../../../test/harness/stores/picture.ts";
import {
  memoryLog,
  memoryState,
  noRandom,
  World,
  type Forged,
} from "../../../../test/harness/stores/world.ts";
import { appTable } from "../../src/base/tables.ts";
import { createGenesis, type Replica } from "../../src/index.ts";
import { ann, anyOp, ben, OrderedTeam, phone, receive } from "./ordered-team.ts";

/** Counts the calls of its reducer, and the rows that its hooks and its `read` get or change. */
function countingTree() {
  const counts = { calls: 0, rows: 0 };
  const tree = defineOrderedStore({
    type: "test:tree",
    op: anyOp,
    apply(state, { node, parent }: { node: string; parent: string }) {
      counts.calls += 1;
      for (let at: string | undefined = parent; at !== undefined; at = state.get(at))
        if (at === node) throw new Refusal("that would make a cycle");
      state.set(node, parent);
    },
    read: (state) => Object.fromEntries(state.entries()),
  });
  const counted = (tx: StateTx): StateTx => ({
    table(name) {
      const table = tx.table(name);
      const row = <Result>(result: Result): Result => {
        counts.rows += 1;
        return result;
      };
      return {
        get: (key) => row(table.get(key)),
        has: (key) => row(table.has(key)),
        put: (key, value) => row(table.put(key, value)),
        delete: (key) => row(table.delete(key)),
        range: (range) => Iterator.from(table.range(range)).map(row),
        count: () => table.count(),
      };
    },
  });
  const type: JsonStoreType = {
    ...tree,
    apply: (tx, op) => tree.apply(counted(tx), op),
    ordering: { ...tree.ordering!, settle: (tx, ...rest) => tree.ordering!.settle(counted(tx), ...rest) },
  };
  const costOf = (work: () => unknown): typeof counts => {
    Object.assign(counts, { calls: 0, rows: 0 });
    work();
    return { ...counts };
  };
  const team = new OrderedTeam(type);
  /** One move in each millisecond. */
  const run = (author: Signer, count: number): Forged[] =>
    Array.from({ length: count }, (_, ms) =>
      team.write(author, { node: `n${ms % 10}`, parent: `p${ms % 4}` }, ms),
    );
  return { type, team, run, costOf, counted };
}

function refusedIn({ projection }: Replica, type: JsonStoreType, ...writes: Forged[]): boolean[] {
  return writes.map(({ intention }) => type.ordering!.isRefused(projection.app, intention.id));
}

describe("a tree", () => {
  it("refuses the later of two moves that make a cycle, and takes that back when the earlier is cut", () => {
    const { type, team } = countingTree();
    const early = team.write(ben, { node: "a", parent: "b" }, 1);
    const late = team.write(ann, { node: "b", parent: "a" }, 2);
    const copy = team.copy([late]);
    expect(team.valueIn(copy)).toEqual({ b: "a" });
    receive(copy, [early]);
    expect([team.valueIn(copy), refusedIn(copy, type, early, late)]).toEqual([{ a: "b" }, [false, true]]);
    receive(copy, [team.remove(ben, team.world.first)]);
    expect([team.valueIn(copy), refusedIn(copy, type, early, late)]).toEqual([{ b: "a" }, [false, false]]);
  });

  it("is read from as many rows after 2,000 moves as after 200, and a late write costs the same", () => {
    const [few, many] = [200, 2_000].map((count) => {
      const { type, team, run, costOf, counted } = countingTree();
      const copy = team.copy(run(ann, count));
      const late = team.write(ben, { node: "late", parent: "p0" }, count - 100);
      // Both have the same millisecond, so this makes it the later one.
      const place = team.write(ben, { node: "late", parent: "p1" }, count - 100, late.intention);
      receive(copy, [late]);
      return {
        late: costOf(() => receive(copy, [place])),
        read: costOf(() => type.json.contentOf(counted(copy.projection.app as StateTx))),
      };
    });
    expect(many).toEqual(few);
    expect(few).toMatchObject({ late: { calls: 100 }, read: { calls: 0, rows: 11 } });
  });

  it("applies each write once if they come in order, and replays once for a batch of late ones", () => {
    const { team, run, costOf } = countingTree();
    const hers = run(ann, 100);
    const his = run(ben, 100);
    const copy = team.copy();
    expect(costOf(() => hers.map((each) => receive(copy, [each]))).calls).toBe(100);
    expect(costOf(() => receive(copy, his)).calls).toBeLessThanOrEqual(200);
  });

  it("applies each write once when it rebuilds two interleaved runs, or cuts one", () => {
    const { team, run, costOf } = countingTree();
    const copy = team.copy(run(ann, 3_000), run(ben, 3_000));
    copy.projection.clear();
    expect(costOf(() => picture(copy)).calls).toBe(6_000);
    const removal = team.remove(ben, team.world.first);
    expect(costOf(() => receive(copy, [removal])).calls).toBeLessThanOrEqual(3_000);
    expect(copy.projection.cutCount()).toBe(3_000);
  });
});

it("rebuilds the state of a type that has become ordered", () => {
  const definition = {
    type: "test:last",
    op: anyOp,
    apply: (state: JsonState, op: unknown) => state.set("last", op),
    read: (state: JsonStateReader) => state.get("last"),
  };
  const type = defineOrderedStore(definition);
  const team = new OrderedTeam(type);
  const writes = [team.write(ann, { n: 2 }, 2), team.write(ben, { n: 1 }, 1)];
  const disks = { log: memoryLog(team.world), state: memoryState(type) };
  const before = team.world.replica({ ...disks, type: defineJsonStore(definition) });
  for (const batch of [team.founding, ...writes.map((each) => [each])]) receive(before, batch);
  expect(team.valueIn(before)).toEqual({ n: 1 });
  expect(picture(team.world.replica(disks))).toEqual(picture(team.copy(writes)));
});

it("stops at a damaged row, even if the reducer catches the error", () => {
  const type = defineOrderedStore({
    type: "test:careless",
    op: anyOp,
    apply(state) {
      try {
        state.get("a");
      } catch {
        state.set("a", "mended");
      }
    },
    read: () => null,
  });
  const team = new OrderedTeam(type);
  const state = memoryState(type);
  const copy = team.world.replica({ state });
  receive(copy, team.founding);
  state.transaction((table) => table(appTable("json")).put(utf8(":a"), utf8("{")));
  expect(() => copy.ingest([team.write(ann, {}, 1)])).toThrow("state.db is damaged");
});

it("refuses a window", () => {
  const { type } = countingTree();
  const hlc = new HybridClock(new FakeClock());
  const wanted = { signer: ann, hlc, random: noRandom, parent: new World().first.hash, windowMs: 60_000 };
  expect(() => createGenesis({ ...wanted, type })).toThrow("test:tree is ordered");
  const log = memoryLog({ genesis: createGenesis({ ...wanted, type: { ...type, ordering: undefined } }) });
  expect(() => new World(type).replica({ log })).toThrow("test:tree is ordered");
});

it("gives an unordered type the person of a write, who is the same on all devices", () => {
  const team = new OrderedTeam(
    defineJsonStore({
      type: "test:votes",
      op: anyOp,
      tracksPeople: true,
      apply: (state, _op, { person }) => state.set(person, true),
      read: (state) => state.entries().map(([person]) => person),
    }),
  );
  const copy = team.copy([ann, phone, ben].map((device) => team.write(device, {}, 1)));
  expect(team.valueIn(copy)).toEqual([ann, ben].map(({ publicKey }) => toHex(publicKey)).sort());
});

it("gives a device of two people the same person on all nodes, whichever admission arrives first", () => {
  const team = new OrderedTeam(
    defineJsonStore({
      type: "test:votes",
      op: anyOp,
      tracksPeople: true,
      apply: (state, _op, { person }) => state.set(person, true),
      read: (state) => state.entries().map(([person]) => person),
    }),
  );
  const shared = signerNamed("shared");
  const hers = team.adopt(ann, shared);
  const his = team.adopt(ben, shared);
  const vote = team.write(shared, {}, 1_000);
  const valueAfter = (...order: Forged[]) => team.valueIn(team.copy(...order.map((each) => [each])));
  expect(valueAfter(hers, vote)).toEqual([toHex(ann.publicKey)]);
  expect(valueAfter(his, vote)).toEqual([toHex(ben.publicKey)]);
  const atOnce = team.valueIn(team.copy([hers, his, vote]));
  expect(atOnce).toHaveLength(1);
  expect([valueAfter(hers, vote, his), valueAfter(his, vote, hers)]).toEqual([atOnce, atOnce]);
});
