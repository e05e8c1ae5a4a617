/** The limits of the steps and events of `Follow`. */
import { utf8 } from "@lattice/model";
import { describe, expect, test } from "vitest";
import { partOf } from "../../../../test/harness/part-of.ts";
import { EventPacker } from "../src/follow/event-packer.ts";
import { follow } from "../src/follow/follow.ts";
import { ChangeTracker, type Context } from "../src/follow/change-tracker.ts";
import { rowsV1 } from "../src/index.ts";
import * as limits from "../src/limits.ts";
import { DELETE, firstStep, INSERT, pair, replica, write, type Replica } from "./replicas.ts";

const { EVENT_ROW_COUNT_MAX, REPLY_BYTES_MAX, STEP_ROW_COUNT_MAX, STEP_WRITE_COUNT_MAX, VALUE_BYTES_MAX } =
  limits;

describe("an event", () => {
  const sized = (bytes: number) => ({ message: rowsV1.Row.create(), bytes });

  test.each([
    [Array<number>(EVENT_ROW_COUNT_MAX + 1).fill(1), [EVENT_ROW_COUNT_MAX, 1]],
    [
      [REPLY_BYTES_MAX - 1, 1, 1, 1],
      [2, 2],
    ],
    [
      [REPLY_BYTES_MAX + 1, 1],
      [1, 1],
    ],
  ])("has a bounded number of rows and bytes, case %#", (sizes, counts) => {
    const packer = new EventPacker();
    for (const bytes of sizes) packer.addResult(0, sized(bytes));
    expect(packer.gap()).toEqual(rowsV1.FollowEvent.create({ isFirst: true, isGap: true }));
    packer.endStep(utf8("end"));
    expect(packer.take()).toMatchObject([
      {
        isFirst: true,
        isGap: false,
        results: [{ rows: { length: counts[0] }, hasMore: false }],
        position: utf8(""),
      },
      { isFirst: false, results: [{ rows: { length: counts[1] } }], position: utf8("end") },
    ]);
    expect(packer.gap().isFirst).toBe(false);
  });

  test("has each table once, and counts the names of changed rows", () => {
    const packer = new EventPacker();
    for (const table of "tut") packer.addChange({ table, id: "a" }, undefined);
    packer.addChange({ table: "t", id: "b" }, sized(REPLY_BYTES_MAX - 3 * 164 - 63));
    const changes = [
      { table: "t", rows: [], deleted: ["a", "a"] },
      { table: "u", rows: [], deleted: ["a"] },
    ];
    expect(packer.take()).toMatchObject([{ changes }]);
  });
});

describe("a step", () => {
  const rowsOf = (count: number, table: string) =>
    Array.from({ length: count }, (_, at) => ({ table, id: String(at) }));

  test.each([
    ["the most rows", rowsOf(STEP_ROW_COUNT_MAX, "t"), STEP_ROW_COUNT_MAX, STEP_ROW_COUNT_MAX],
    ["more rows", rowsOf(STEP_ROW_COUNT_MAX + 1, "t"), undefined, undefined],
    ["the most rows of other tables", rowsOf(STEP_WRITE_COUNT_MAX, "u"), 0, 0],
    ["more of those", rowsOf(STEP_WRITE_COUNT_MAX + 1, "u"), undefined, 0],
  ])("with %s, from the log and from events", (_, rows, ...counts) => {
    const change = {
      kind: "change" as const,
      position: Uint8Array.of(1),
      events: rows.map(({ table, id }) => `${table}\0${id}`),
    };
    const touched = [undefined, change].map((given) => {
      let now = 0;
      const tracker = new ChangeTracker(
        partOf<Context>({ position: () => Uint8Array.of(now++), opsSince: () => [{ payload: { rows } }] }),
      );
      return tracker.advance(new Set("t"), given)?.length;
    });
    expect(touched).toEqual(counts);
  });

  test("ignores the events of a write that it has shown, and is a gap if the log has lost its position", () => {
    let now: number = 0;
    let ops: object[] | undefined = [];
    const tracker = new ChangeTracker(
      partOf<Context>({ position: () => Uint8Array.of(now), opsSince: () => ops }),
    );
    const advance = (to: number) =>
      tracker
        .advance(new Set("t"), { kind: "change", position: Uint8Array.of(to), events: [`t\0${to}`] })
        ?.map(({ id }) => id);
    now = 2;
    expect(advance(1)).toEqual(["1"]);
    now = 3;
    expect([advance(2), advance(3)]).toEqual([[], []]);
    now = 4;
    expect(advance(4)).toEqual(["4"]);
    now = 6;
    ops = undefined;
    expect(advance(5)).toBeUndefined();
  });

  test.each([false, true])("is a gap if its rows are too large (deleted: %s)", async (isDeleted) => {
    const ann = replica("ann");
    const since = ann.position();
    const value = JSON.stringify("x".repeat(VALUE_BYTES_MAX - 2));
    for (const row of rowsOf(32, "t"))
      ann.submit({ rows: [{ ...row, isDeleted, cells: [{ field: "f", value }] }] });
    expect(await firstStep(ann, { tables: ["t"], since })).toMatchObject([{ isFirst: true, isGap: true }]);
  });
});

describe("a stream", () => {
  async function eventsOf(
    on: Replica,
    request: object,
    pause: (stop: AbortController) => unknown = () => {},
  ) {
    const stop = new AbortController();
    const events = [] as rowsV1.FollowEvent[];
    const context = { ...on.streamContext(), pause: async () => void (await pause(stop)) };
    for await (const event of follow(context, rowsV1.FollowRequest.create(request), stop.signal))
      if (events.push(event) && event.position.length > 0) break;
    return events;
  }
  const queries = (count: number, query = {}) => Array<object>(count).fill({ table: "t", ...query });

  test("says whether each query has more rows, and leaves no subscription", async () => {
    const [ann] = await pair();
    await write(ann, { kind: INSERT, id: "b" });
    const [event] = await eventsOf(ann, { queries: [1, 2].map((limit) => ({ table: "t", limit })) });
    expect([
      event!.results.map(({ rows, hasMore }) => [rows.length, hasMore]),
      ann.subscriptionCount,
    ]).toEqual([
      [
        [1, true],
        [2, false],
      ],
      0,
    ]);
  });

  test("pauses after four queries, and sends nothing once it is cancelled", async () => {
    const [ann] = await pair();
    const cancelled = (count: number) => eventsOf(ann, { queries: queries(count) }, (stop) => stop.abort());
    expect([(await cancelled(3)).length, (await cancelled(4)).length]).toEqual([1, 0]);
    const [event] = await eventsOf(ann, { queries: queries(4) }, () => write(ann, { kind: DELETE }));
    expect(event!.changes).toMatchObject([{ deleted: ["a"] }]);
  });

  test("refuses too many queries and invalid tables, and loads nothing from an unknown position", async () => {
    const [ann] = await pair();
    await expect(eventsOf(ann, { queries: queries(limits.QUERY_COUNT_MAX + 1) })).rejects.toMatchObject({
      code: "too-large",
    });
    await expect(
      eventsOf(ann, { queries: queries(limits.QUERY_COUNT_MAX), tables: [""] }),
    ).rejects.toMatchObject({ code: "invalid-argument" });
    expect(
      await eventsOf(ann, { queries: queries(4), since: utf8("x") }, () => expect.unreachable()),
    ).toMatchObject([{ isGap: true }]);
  });
});
