/** A push goes out at least once, whatever happens to the service, the team or the keeper. */
import { decodeNotice, noticeIdOf } from "@lattice/keyring/notices";
import { expect, it } from "vitest";
import { Mesh } from "../../../test/harness/nodes/mesh.ts";
import { DAY_MS, IDLE_WAIT_MS } from "./kept-team.ts";
import {
  DELIVERY_MS,
  notify,
  PUSH,
  pushTeam,
  SENT,
  subscribe,
  subscriptionOf,
  UNAVAILABLE,
} from "./push-scene.ts";
import { NOTES, onKeeper, TEAM } from "./scene.ts";

it("repeats a post with growing pauses, obeys Retry-After, and gives up after a day", async () => {
  await using mesh = new Mesh();
  const { ann, ben, posts, keeper } = await pushTeam(mesh);
  posts.answer = () => (posts.all.length === 3 ? { ...UNAVAILABLE(), afterMs: 200_000 } : UNAVAILABLE());
  await notify(mesh, ann, [ben]);
  await onKeeper(ann);
  await Promise.all([ann.stop(), ben.stop()]);
  await mesh.until(() => posts.all.length === 5, 300_000);
  const pauses = posts.all.slice(1).map(({ atMs }, at) => Math.round((atMs - posts.all[at]!.atMs) / 1_000));
  expect(pauses).toEqual([2, 4, 8, 200]);
  expect(mesh.warnings).toEqual(Array(2).fill(expect.stringContaining("127.0.0.1:1 answered 503")));

  mesh.skip(DAY_MS);
  await mesh.pass(IDLE_WAIT_MS);
  expect(posts.all).toHaveLength(5);
  expect(keeper.figures()).toMatchObject({
    openTeamCount: 0,
    push: { ended: { expired: 1 }, retryCount: 5 },
  });
});

it("ends a subscription that its service no longer knows, and goes on after a refusal", async () => {
  await using mesh = new Mesh();
  const { ann, ben, posts } = await pushTeam(mesh);
  posts.answer = () =>
    posts.all.length === 0 ? { kind: "refused", cause: "400" } : { kind: "gone", cause: "410" };
  for (let at = 0; at < 3; at++) await notify(mesh, ann, [ben]);
  await mesh.pass(DELIVERY_MS);
  expect(posts.all.map(({ answer }) => answer)).toEqual(["refused", "gone"]);
  expect([(await subscribe(ben, "ben")).state, (await subscribe(ben, "new")).state]).toEqual(["gone", "on"]);
  posts.answer = SENT;
  await notify(mesh, ann, [ben]);
  await mesh.pass(DELIVERY_MS);
  expect(posts.sent).toEqual(["new"]);
});

it.each([
  ["a crash before the post", "crash", 0],
  ["a crash during the post", "crash", 1],
  ["a stop before the post", "stop", 0],
  ["a stop during a post that hangs", "stop", 1],
] as const)("pushes after %s, although no member comes", async (_, end, postCount) => {
  await using mesh = new Mesh({ hasKeeperDirectories: true });
  const { ann, ben, posts } = await pushTeam(mesh);
  await notify(mesh, ann, [ben], "delivered before");
  await mesh.pass(DELIVERY_MS);
  posts.answer = () => "hang";
  await notify(mesh, ann, [ben]);
  await onKeeper(ann);
  await mesh.until(() => posts.all.length === 1 + postCount);
  await mesh.keeper().site[end]();
  await Promise.all([ann.stop(), ben.stop()]);

  posts.answer = SENT;
  mesh.keeper().start(PUSH);
  await mesh.pass(IDLE_WAIT_MS);
  expect(posts.sent).toHaveLength(2);
  expect(posts.all.at(-1)!.parcel).toBeDefined();

  await mesh.keeper().stop();
  const keeper = mesh.keeper().start(PUSH);
  await mesh.pass(DELIVERY_MS);
  expect([keeper.figures().openedCount, posts.sent.length]).toEqual([0, 2]);
});

it("pushes what has arrived while push was off, although no member comes, and opens the team only once for it", async () => {
  await using mesh = new Mesh();
  const { ann, ben, posts } = await pushTeam(mesh);
  await Promise.all([ben.stop(), mesh.keeper().stop()]);
  mesh.keeper().start();
  await notify(mesh, ann, [ben]);
  await onKeeper(ann);
  await ann.stop();
  await mesh.keeper().stop();

  mesh.keeper().start(PUSH);
  await mesh.until(() => posts.sent.length === 1, 60_000);
  await mesh.pass(DELIVERY_MS);
  await mesh.keeper().stop();
  const keeper = mesh.keeper().start(PUSH);
  await mesh.pass(DELIVERY_MS);
  expect([keeper.figures().openedCount, posts.sent]).toEqual([0, ["ben"]]);
});

it("pushes only the fallback for an erased notice that waits, and neither loses nor repeats a push", async () => {
  await using mesh = new Mesh();
  const { ann, ben, posts } = await pushTeam(mesh, { windowMs: 30 * DAY_MS });
  await notify(mesh, ann, [ben], "delivered before");
  await mesh.pass(DELIVERY_MS);
  posts.answer = UNAVAILABLE;
  await notify(mesh, ann, [ben], "owed");
  await mesh.pass(DELIVERY_MS);
  await ann.client.store.erase(NOTES);
  await mesh.pass(60_000);
  expect(ann.node.open("notes").history.snapshot).toBeDefined();
  await notify(mesh, ann, [ben], "after the switch");
  posts.answer = SENT;
  await mesh.pass(IDLE_WAIT_MS);
  const sent = posts.all.filter(({ answer }) => answer === "sent");
  expect(new Set(sent.map(({ noticeId }) => noticeId)).size).toBe(3);
  expect(sent.map(({ parcel }) => parcel !== undefined)).toEqual([true, false, true]);
});

it("loses no push for notices that a checkpoint replaces just after their arrival", async () => {
  await using mesh = new Mesh();
  const { ann, ben, posts } = await pushTeam(mesh, { windowMs: 30 * DAY_MS });
  for (const title of ["first", "second"]) await notify(mesh, ann, [ben], title);
  await onKeeper(ann);
  await ann.client.store.erase(NOTES);
  await mesh.pass(60_000);
  expect(posts.sent).toEqual(["ben", "ben"]);
});

it("keeps 50 pushes for a device that is away, at the cost of the sender with the most", async () => {
  await using mesh = new Mesh();
  const { ann, ben, invite, posts, keeper } = await pushTeam(mesh);
  const cara = await invite("cara");
  posts.answer = UNAVAILABLE;
  const idOf = async (from: typeof ann) =>
    noticeIdOf(decodeNotice(await notify(mesh, from, [ben]))!, from.self);
  const ids = [await idOf(cara)];
  await mesh.pass(DELIVERY_MS);
  for (let at = 0; at < 60; at++) ids.push(await idOf(ann));
  await mesh.pass(DELIVERY_MS);
  expect(keeper.figures().push).toMatchObject({ owedCount: 50, ended: { dropped: 11 } });
  expect((await subscribe(ben, "ben")).droppedCount).toBe(11);
  posts.answer = SENT;
  await mesh.pass(60_000);
  const sent = posts.all.flatMap(({ noticeId, answer }) => (answer === "sent" ? noticeId : []));
  expect(sent).toEqual([ids[0], ...ids.slice(-49)]);
});

it("ends a pause only for a new endpoint, and lets a device change its subscription 20 times an hour", async () => {
  await using mesh = new Mesh();
  const { ann, ben, posts } = await pushTeam(mesh);
  posts.answer = () => ({ ...UNAVAILABLE(), afterMs: DAY_MS });
  await notify(mesh, ann, [ben]);
  await mesh.pass(DELIVERY_MS);
  await ben.client.store.setPush({ ...TEAM, ...subscriptionOf("ben"), fallback: "Other" });
  await mesh.pass(DELIVERY_MS);
  expect(posts.all).toHaveLength(1);

  const states: string[] = [];
  for (let at = 0; at < 19; at++) states.push((await subscribe(ben, `new-${at}`)).state);
  expect(states).toEqual([...Array<string>(18).fill("on"), "unreachable"]);
  await mesh.pass(DELIVERY_MS);
  expect(posts.all.at(-1)!.to).toBe("new-17");
  mesh.skip(DAY_MS / 24);
  await mesh.until(async () => (await subscribe(ben, "later")).state === "on", 120_000);
});

it("tells a device to renew a subscription while its service refuses pushes", async () => {
  await using mesh = new Mesh();
  const { ann, ben, posts } = await pushTeam(mesh);
  const states: string[] = [];
  for (const outcome of [{ kind: "refused", cause: "403" } as const, SENT()]) {
    posts.answer = () => outcome;
    await notify(mesh, ann, [ben]);
    await mesh.pass(DELIVERY_MS);
    states.push((await subscribe(ben, "ben")).state);
  }
  expect(states).toEqual(["gone", "on"]);
});

it("repeats after a restore only what it has pushed since the backup", async () => {
  await using mesh = new Mesh({ hasKeeperDirectories: true });
  const { ann, ben, posts } = await pushTeam(mesh);
  const { site } = mesh.keeper();
  await notify(mesh, ann, [ben], "before the backup");
  await mesh.pass(DELIVERY_MS);
  await site.stop();
  const restore = await site.backUp();
  mesh.keeper().start(PUSH);
  await notify(mesh, ann, [ben], "after the backup");
  await mesh.until(() => posts.sent.length === 2, 60_000);
  await site.stop();
  await restore();
  mesh.keeper().start(PUSH);
  await mesh.pass(IDLE_WAIT_MS);
  const [before, after, ...repeated] = posts.all.map(({ noticeId }) => noticeId);
  expect([before === after, repeated]).toEqual([false, [after]]);
});

it("a service that hangs delays neither sync nor the pushes to another", async () => {
  await using mesh = new Mesh();
  const { ann, ben, invite, posts } = await pushTeam(mesh);
  const cara = await invite("cara");
  await subscribe(cara, "cara", "127.0.0.1:2");
  posts.answer = (to) => (to === "ben" ? "hang" : SENT());
  for (let at = 0; at < 20; at++) await notify(mesh, ann, [ben, cara]);
  await onKeeper(ann);
  await mesh.pass(DELIVERY_MS);
  expect([posts.sent.length, posts.all.length]).toEqual([20, 21]);
});
