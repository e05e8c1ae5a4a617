/** A merge of an ordered type costs one replay, which runs in slices that no reader sees. */
import { toHex, type Signer } from "@lattice/model";
import { defineOrderedStore, type JsonClient } from "@lattice/store";
import { FakeClock } from "@lattice/testkit";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { picture } from "../../../../test/harness/stores/picture.ts";
import { talk } from "../../../../test/harness/stores/sessions.ts";
import {
  memoryLog,
  memoryState,
  type CopyOptions,
  type Forged,
} from "../../../../test/harness/stores/world.ts";
import { MERGE_QUIET_MS, REBUILD_WAIT_MS } from "../../src/base/limits.ts";
import { syncStores, type Store } from "../../src/index.ts";
import { decodeCursor, encodeCursor } from "../../src/state/cursor.ts";
import { ann, anyOp, ben, OrderedTeam, phone, receive } from "./ordered-team.ts";

const RUN_COUNT = 1_200;
const BATCH_COUNT = 300;

interface Op {
  /** The write overflows the stack if exactly this many precede it. */
  readonly overflowsAt?: number;
}

const descend = (): number => descend() + 1;
let callCount = 0;

/** Its value is the number of writes. A half-replayed state shows a lower one. */
const counter = defineOrderedStore({
  type: "test:counter",
  op: anyOp,
  apply(state, { overflowsAt }: Op, { id }) {
    callCount += 1;
    const count: number = state.get("count") ?? 0;
    if (count === overflowsAt) descend();
    state.set("count", count + 1);
    state.set("last", id);
  },
  read: (state): number => state.get("count") ?? 0,
});

const team = new OrderedTeam(counter);
const runOf = (author: Signer): Forged[] =>
  Array.from({ length: RUN_COUNT }, (_, ms) => team.write(author, {}, ms));
const hers = runOf(ann);
const his = runOf(ben);
const early = team.write(phone, {}, 0);
const hisBatches = Array.from({ length: RUN_COUNT / BATCH_COUNT }, (_, at) =>
  his.slice(at * BATCH_COUNT, (at + 1) * BATCH_COUNT),
);

async function copyWith(writes: Forged[], options: CopyOptions = {}): Promise<Store<JsonClient>> {
  const store = await team.world.store<JsonClient>(options as CopyOptions<JsonClient>);
  onTestFinished(() => store.close());
  for (const batch of [team.founding, writes]) await store.ingest(batch);
  await store.state!.rebuilt();
  callCount = 0;
  return store;
}

async function countIn(store: Store<JsonClient>): Promise<number> {
  return Number((await store.methods.read({})).value);
}

describe("a merge", () => {
  it.each([
    ["syncStores", syncStores],
    ["a session", (a: Store, b: Store) => talk(a, b, new FakeClock())],
  ])("through %s calls apply at most once for each write", async (_, sync) => {
    const copies = [await copyWith(hers, { signer: ann }), await copyWith(his, { signer: ben })] as const;
    await sync(...copies);
    for (const copy of copies) expect(await countIn(copy)).toBe(2 * RUN_COUNT);
    expect(callCount).toBeLessThanOrEqual(copies.length * 2 * RUN_COUNT);
    expect(picture(copies[0].replica)).toEqual(picture(copies[1].replica));
  });

  const enders: Record<string, (store: Store<JsonClient>, clock: FakeClock) => Promise<unknown> | void> = {
    "a quiet second": (_, clock) => clock.advance(MERGE_QUIET_MS),
    "a short batch": (store) => store.ingest(his.slice(2 * BATCH_COUNT, 2 * BATCH_COUNT + 1)),
    "a command": (store) => store.methods.submit({ op: "{}" }),
    "a revocation": (store) => store.ingest([...hisBatches[2]!, team.remove(phone, team.world.first)]),
  };
  it.each([
    ["a quiet second", 0],
    ["a short batch", 1],
    ["a command", 1],
    ["a revocation", BATCH_COUNT],
  ])("shows the earlier state until %s starts the replay", async (ender, addedCount) => {
    const clock = new FakeClock();
    const store = await copyWith(hers, { clock, signer: team.world.owner });
    const digest = store.state!.digest();
    for (const batch of [hisBatches[0]!, hisBatches[1]!]) {
      await store.ingest(batch);
      await store.turn();
      clock.advance(MERGE_QUIET_MS - 1);
    }
    await store.ingest(hisBatches[0]!);
    expect([await countIn(store), callCount, store.state!.isComplete]).toEqual([RUN_COUNT, 0, false]);
    expect(store.state!.digest()).toEqual(digest);
    await enders[ender]!(store, clock);
    expect(await countIn(store)).toBe(RUN_COUNT + 2 * BATCH_COUNT + addedCount);
  });

  it("loses no deferred write in a restart", () => {
    const disks = { log: memoryLog(team.world), state: memoryState(counter) };
    const copy = team.world.replica(disks);
    for (const batch of [team.founding, hers]) receive(copy, batch);
    copy.ingest(his);
    expect(copy.projection.replays.isDeferring).toBe(true);
    const reopened = team.world.replicaBeforeCatchUp(disks);
    expect(reopened.gate.check("read")?.kind).toBe("rebuilding");
    expect(picture(reopened)).toEqual(picture(team.copy(his, hers)));
  });
});

describe("a long replay", () => {
  it("runs in short slices, and continues after a restart without repeating one", () => {
    const disks = { log: memoryLog(team.world), state: memoryState(counter) };
    let copy = team.world.replica(disks);
    for (const batch of [team.founding, hers]) receive(copy, batch);
    callCount = 0;
    copy.ingest([early]);
    const counts = [0, callCount];
    while (copy.gate.check("stale-read") !== undefined) {
      copy = team.world.replicaBeforeCatchUp(disks);
      copy.catchUp();
      counts.push(callCount);
    }
    expect(Math.max(...counts.slice(1).map((count, at) => count - counts[at]!))).toBeLessThan(200);
    expect(callCount).toBeLessThanOrEqual(RUN_COUNT + 1);
    expect(picture(copy)).toEqual(picture(team.copy([early], hers)));
  });

  it("has a cursor that release 0.6 rejects, so that it does not show half a replay", () => {
    const copy = team.copy(hers);
    copy.ingest([early]);
    const row = encodeCursor(copy.projection.cursor);
    // The layout of the type is 1001, and the format is 3.
    expect([row.length, toHex(row.subarray(-5))]).toEqual([105, "000003e903"]);
    expect(decodeCursor(row)?.isReplaying).toBe(true);
  });

  it("lets calls wait however long it takes, and has no digest meanwhile", async () => {
    const clock = new FakeClock();
    const store = await copyWith(hers, { clock });
    const { durable } = store.beginIngest([early]);
    expect(toHex(store.state!.digest())).toMatch(/^0+$/);
    const reading = countIn(store);
    clock.advance(3 * REBUILD_WAIT_MS);
    expect(await reading).toBe(RUN_COUNT + 1);
    await durable;
  });

  it("takes no further step in the turn of the cut that has begun it", async () => {
    const other = new OrderedTeam(counter);
    const store = await other.world.store<JsonClient>();
    onTestFinished(() => store.close());
    const run = Array.from({ length: 700 }, (_, ms) => other.write(ben, {}, ms));
    await store.ingest([...other.founding, ...run]);
    const step = vi.spyOn(store.replica, "catchUp");
    await store.ingest([other.remove(ben, other.world.first)]);
    expect([store.replica.projection.replays.isUnfinished, step.mock.calls.length]).toEqual([true, 0]);
    expect(await countIn(store)).toBe(0);
  });

  it("shows a stream no half state, in whichever microtask it begins", async () => {
    const other = new OrderedTeam(counter);
    const store = await other.world.store<JsonClient>();
    onTestFinished(() => store.close());
    await store.ingest([
      ...other.founding,
      ...Array.from({ length: 700 }, (_, ms) => other.write(ann, {}, ms)),
    ]);
    const values = store.methods.watch({})[Symbol.asyncIterator]();
    let count = Number((await values.next()).value.value);
    for (let delay = 0; delay < 12; delay++) {
      const inOrder = other.write(ann, {}, 1_000 + delay);
      const late = other.write(ben, {}, delay);
      const next = values.next();
      // The stream must have taken all earlier changes, so that the next write wakes it.
      await store.turn();
      await store.beginIngest([inOrder]).durable;
      for (let left = delay; left > 0; left--) await Promise.resolve();
      const ingesting = store.ingest([late]);
      let shown = Number((await next).value.value);
      expect(shown).toBeGreaterThan(count);
      if (shown === count + 1) shown = Number((await values.next()).value.value);
      expect(shown).toBe((count += 2));
      await ingesting;
    }
  });

  it("that overflows the stack waits in a whole state, until the late write is cut", () => {
    const other = new OrderedTeam(counter);
    const run = Array.from({ length: 700 }, (_, at) =>
      other.write(ann, at === 690 ? { overflowsAt: 691 } : {}, at),
    );
    const copy = other.copy(run, [other.write(ben, {}, 0)]);
    expect([copy.gate.check("read")?.kind, copy.gate.check("stale-read")]).toEqual([
      "needs-update",
      undefined,
    ]);
    expect(other.valueIn(copy)).toBe(700);
    receive(copy, [other.remove(ben, other.world.first)]);
    expect([copy.gate.check("read"), other.valueIn(copy)]).toEqual([undefined, 700]);
  });
});
