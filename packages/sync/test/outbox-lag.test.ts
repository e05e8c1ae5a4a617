import { expect, it } from "vitest";
import { connect } from "../../../test/harness/stores/sessions.ts";
import { put, Team } from "../../../test/harness/stores/team.ts";
import { atRest } from "../../../test/harness/stores/wire.ts";
import { Outbox } from "../src/outbox.ts";

it("an outbox counts what a peer may still lack, during the opening and afterwards", async () => {
  const team = new Team(2);
  const store = await team.member(0);
  const outbox = new Outbox(store.history);
  expect(outbox.feed.pendingCount).toBe(store.durableWseq);
  await outbox.feed.catchUp();
  expect(outbox.feed.pendingCount).toBe(store.durableWseq);
  expect(await outbox.next()).toMatchObject({ oneofKind: "drained" });
  expect(outbox.feed.pendingCount).toBe(0);
  await put(store, "a", "1");
  await put(store, "b", "2");
  expect(outbox.feed.pendingCount).toBe(2);
  expect(await outbox.next()).toMatchObject({ oneofKind: "batch" });
  expect(outbox.feed.pendingCount).toBe(0);
});

it("a session knows when both sets were last equal", async () => {
  const team = new Team(2);
  const a = await team.member(0);
  const b = await team.member(1);
  await put(a, "k", "1");
  const { wire, sides, end } = connect(a, b, team.clock);
  const sessions = sides.map(({ session }) => session);
  expect(sessions.map(({ lastSameMs }) => lastSameMs)).toEqual([0, 0]);
  await atRest(wire);
  expect(sessions.map(({ lastSameMs }) => lastSameMs > 0)).toEqual([true, true]);
  expect(sessions.map(({ unsentCount }) => unsentCount)).toEqual([0, 0]);
  await end();
});
