/** What circles ask of the node, and what happens if it refuses. */
import type { Calls } from "@lattice/handle";
import { memoryDevices } from "@lattice/handle/memory";
import { kvstore } from "@lattice/kvstore";
import { LatticeError } from "@lattice/model";
import { rows } from "@lattice/rows";
import { expect, it, onTestFinished, vi } from "vitest";
import { until } from "../../../../../test/harness/until.ts";
import { shareOf } from "../../src/account/device-calls.ts";
import { titles, valueWhen, watched } from "../tracker.ts";
import { club, texts } from "./club.ts";

/** Ann has a note on the board. `onCall` sees each later call to her node as a text, and may throw in its place, or delay a request. */
async function closedTeam(onCall: (call: string) => unknown) {
  const network = memoryDevices(["ann"], { types: [rows, kvstore] });
  onTestFinished(network.close);
  const app = club.on({ device: network.devices[0] });
  const { calls } = shareOf(network.devices[0]!);
  const team = await app.create("club");
  await team.circle("board").add("ann");
  await team.circle("board").tables.notes.insert({ text: "Agenda" });
  await team.close();

  const textOf = (call: unknown[]): string =>
    JSON.stringify(call.slice(0, 2), (_key, value: unknown) =>
      value instanceof Uint8Array ? new TextDecoder().decode(value) : value,
    );
  const request = calls.request.bind(calls);
  const stream = calls.stream.bind(calls);
  vi.spyOn(calls, "request").mockImplementation(async (...call: Parameters<Calls["request"]>) => {
    await onCall(textOf(call));
    return await request(...call);
  });
  vi.spyOn(calls, "stream").mockImplementation(async function* (...call: Parameters<Calls["stream"]>) {
    onCall(textOf(call));
    yield* stream(...call);
  } as never);
  return async () => {
    const opened = (await app.resume())!;
    onTestFinished(opened.close);
    return opened;
  };
}

const hasOpenName = (call: string): boolean => call.includes("\\u001e[");

it("asks only for the status to list circles with their people and access, and writes without restarting the others", async () => {
  const calls: string[] = [];
  const team = await (await closedTeam((call) => calls.push(call)))();
  for (let at = 0; at < 5; at++) await team.circle(`circle ${at}`).add("ann");
  calls.length = 0;

  const circles = await team.circles.ready();
  for (const { people, access } of circles) await Promise.all([watched(people), watched(access)]);
  // All circles share the team's status, which says whether this device was removed.
  expect([circles.length, calls]).toEqual([6, [expect.stringContaining("watchStatus")]]);

  await watched(team.circle("board").tables.notes.query());
  const other = team.circle("circle 0").tables.notes;
  await watched(other.query());
  calls.length = 0;
  await other.insert({ text: "Hello" });
  await valueWhen(
    other.query(),
    ([row]) => row !== undefined && calls.some((call) => call.includes("Follow")),
  );
  expect(calls.filter((call) => call.includes("board"))).toEqual([]);
});

it("keeps the team's queries current while one circle fails", async () => {
  const open = await closedTeam((call) => {
    if (hasOpenName(call)) throw new LatticeError("failed-precondition", "this circle is broken");
  });
  const team = await open();
  const events = await watched(team.tables.events.query());

  await expect(team.circle("board").tables.notes.query().ready()).rejects.toThrow(/broken/);
  await team.tables.events.insert({ title: "Fair" });
  await team.flush();
  expect([titles(events.now()), events.seen.filter(({ error }) => error)]).toEqual([["Fair"], []]);
});

it("lets the team go on while the node cannot load the code of circles, and recovers", async () => {
  let isOffline = true;
  const open = await closedTeam((call) => {
    if (isOffline && (hasOpenName(call) || call.includes("Circles")))
      throw new TypeError("Failed to fetch dynamically imported module");
  });
  const team = await open();
  const board = team.circle("board");
  const lives = [board.tables.notes.query(), board.access, team.circles];
  for (const live of lives) onTestFinished(live.subscribe(() => undefined));

  await team.tables.events.insert({ title: "Fair" });
  await team.flush();
  expect(await team.undo()).toBe(true);
  await expect(board.notify({ title: "No" })).rejects.toThrow(/Failed to fetch/);

  isOffline = false;
  await until(() => lives.every((live) => live.getSnapshot().error === undefined));
  expect(texts(await board.tables.notes.query().ready())).toEqual(["Agenda"]);
});

it("waits in flush for a circle that is being cleared", async () => {
  const slowNode = Promise.withResolvers<void>();
  const team = await (await closedTeam((call) => call.includes("ClearCircle") && slowNode.promise))();
  const board = team.circle("board");
  const notes = await watched(board.tables.notes.query());

  const cleared = board.clear();
  const shownAfterFlush = team.flush().then(notes.now);
  expect(texts(await board.tables.notes.list())).toEqual(["Agenda"]);
  await team.tables.events.insert({ title: "Fair" });
  slowNode.resolve();

  expect(await shownAfterFlush).toEqual([]);
  await cleared;
});
