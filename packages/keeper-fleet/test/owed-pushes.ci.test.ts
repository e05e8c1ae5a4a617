/** A team that may owe pushes is not forgotten after a fault. */
import { expect, it } from "vitest";
import { partOf } from "../../../test/harness/part-of.ts";
import { Housekeeping } from "../src/owners/housekeeping.ts";
import { OwedPushes } from "../src/owners/owed-pushes.ts";

it.each(["take", "reach"])(
  "goes on after a team fails in %s, and tries again a minute later",
  async (failing) => {
    let nowMs = 0;
    const opened: string[] = [];
    const faults = new Set([`${failing} a`]);
    const failOnce = (step: string) => {
      if (faults.delete(step)) throw new Error("the bucket is away");
    };
    const owedPushes = new OwedPushes(
      partOf<ConstructorParameters<typeof OwedPushes>[0]>({
        clock: { now: () => nowMs },
        log: undefined,
        load: () => 0,
        lease: { id: "own", others: [] },
        database: {
          query: async () => ["a", "b"].filter((id) => !opened.includes(id)).map((id) => ({ id })),
        },
        ownedTeams: {
          counts: { lostCount: 0 },
          take: async (id: string) => {
            failOnce(`take ${id}`);
            return { pin: () => new DisposableStack() };
          },
        },
        teams: {
          reach: async (id: string) => {
            failOnce(`reach ${id}`);
            opened.push(id);
          },
        },
      }),
    );
    await owedPushes.resume();
    await owedPushes.resume();
    expect(opened).toEqual(["b"]);
    nowMs += 60_000;
    await owedPushes.resume();
    expect(opened).toEqual(["b", "a"]);
  },
);

it("releases only the closed teams that cannot owe pushes", () => {
  const records = new Map([
    ["owing", { pushDuty: "owed", isOpen: false }],
    ["crashed", { pushDuty: "subscribed", isOpen: true }],
    ["done", { pushDuty: "subscribed", isOpen: false, pushedMs: 2, activeMs: 2 }],
    ["unread", { pushDuty: "subscribed", isOpen: false, pushedMs: 1, activeMs: 2 }],
  ]);
  const released: string[] = [];
  const held = [...records.keys()].map((team) => ({
    fence: { team, end: () => released.push(team) },
    cache: { isGone: false },
    isPinned: false,
    usedMs: -Infinity,
  }));
  new Housekeeping(
    partOf<ConstructorParameters<typeof Housekeeping>[0]>({
      clock: { now: () => 0 },
      push: {},
      load: () => 0,
      lease: { others: [] },
      outages: { failureCountOf: () => 0 },
      registry: { get: (id: string) => records.get(id) },
      ownedTeams: { allHeld: () => held },
      teams: { diskRoomBytes: Infinity, open: new Map(), isBusy: () => false },
    }),
  ).releaseTeams();
  expect(released).toEqual(["done"]);
});
