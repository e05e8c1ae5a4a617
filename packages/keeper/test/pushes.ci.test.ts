/** Who gets a push, and who may cause one. */
import { decodeNotice, noticeIdOf, parcelFor } from "@lattice/keyring/notices";
import { toHex } from "@lattice/model";
import { PUSH_PROTOCOL } from "@lattice/node/internal/keeper";
import { PushRequest } from "@lattice/proto/push";
import { describe, expect, it } from "vitest";
import type { Device } from "../../../test/harness/nodes/device.ts";
import { Mesh } from "../../../test/harness/nodes/mesh.ts";
import { allOf } from "../../../test/harness/nodes/steps.ts";
import { DAY_MS } from "./kept-team.ts";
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
import { founded, onKeeper, TEAM } from "./scene.ts";

const HOUR_MS = DAY_MS / 24;
const dutyOf = async (mesh: Mesh) => (await mesh.keeper().site.records())[0]!.pushDuty;

describe("setPush", () => {
  it("chooses the keeper that offers push, and ends the subscription there", async () => {
    await using mesh = new Mesh({ hasKeeperDirectories: true });
    const { ann } = await founded(mesh);
    const second = mesh.keeper("second");
    second.start(PUSH);
    await ann.client.store.addKeeper({ ...TEAM, token: second.token() });
    expect(await subscribe(ann, "secret-path")).toMatchObject({ keeper: second.self, state: "on" });
    expect(await mesh.keeper().leaked(["secret-path"])).toEqual([]);
    expect(await ann.client.store.setPush(TEAM)).toMatchObject({ keeper: second.self, state: "ended" });
  });

  it("gives a stranger no answer", async () => {
    await using mesh = new Mesh();
    const { ann } = await pushTeam(mesh);
    const addresses = [mesh.network.places.addressOf("keeper")];
    const channel = await mesh.transport("eve").open(mesh.keeper().self, PUSH_PROTOCOL, { addresses });
    await channel.send(ann.node.open("team").genesisHash);
    await channel.send(
      PushRequest.toBinary({ wish: { oneofKind: "subscription", subscription: subscriptionOf("eve") } }),
    );
    expect(await allOf(channel.frames).catch(() => [])).toEqual([]);
  });
});

it("a notice reaches each subscribed device of its people once, except the one that has written it", async () => {
  await using mesh = new Mesh();
  const { ann, ben, invite, recover, posts, keeper } = await pushTeam(mesh);
  const cara = await invite("cara");
  const tablet = await recover();
  await notify(mesh, ann, [cara]);
  await mesh.pass(DELIVERY_MS);
  for (const device of [ann, cara, tablet]) await subscribe(device, device.name);
  await subscribe(ben, "ben-again");
  await ben.stop();

  const notice = decodeNotice(await notify(mesh, ann, [ben, ann, ben]))!;
  await mesh.pass(DELIVERY_MS);
  expect(posts.sent.sort()).toEqual(["ben-again", "tablet"]);
  const root = ann.node.open("team").genesisHash;
  expect(posts.all.find(({ to }) => to === "ben-again")).toMatchObject({
    noticeId: noticeIdOf(notice, ann.self),
    parcel: parcelFor(notice, { root, author: ann.self, device: ben.self })!,
  });

  await tablet.client.store.setPush(TEAM);
  await notify(mesh, cara, [ann]);
  await ann.node.open("notes").submitNotice(Uint8Array.of(1, 2, 3));
  await mesh.pass(DELIVERY_MS);
  expect(posts.sent.slice(2)).toEqual(["laptop"]);
  expect([keeper.figures().push, mesh.warnings]).toMatchObject([{ ended: { sent: 3 }, owedCount: 0 }, []]);
});

it("a notice that was written offline is pushed until it is a day old, and a later device gets the fallback", async () => {
  await using mesh = new Mesh();
  const { ann, ben, recover, posts } = await pushTeam(mesh);
  mesh.cut(ben, ann, mesh.keeper());
  mesh.cut(ben, mesh.device("tablet"));
  await subscribe(await recover(), "tablet");
  await notify(mesh, ben, [ann], "too old");
  mesh.skip(20 * HOUR_MS);
  await notify(mesh, ben, [ann]);
  const writtenMs = mesh.clock.now();
  mesh.skip(5 * HOUR_MS);
  mesh.heal(ben, mesh.keeper());
  ben.node.redial();
  await mesh.pass(60_000);
  expect(posts.all).toMatchObject([{ to: "tablet", parcel: undefined }]);
  expect(Math.abs(posts.all[0]!.expiresMs - writtenMs - DAY_MS)).toBeLessThan(1_000);
});

it("a notice that is dated ahead expires a day after its arrival", async () => {
  await using mesh = new Mesh();
  const { ann, ben, posts } = await pushTeam(mesh);
  ann.clock.skippedMs += 20_000;
  await notify(mesh, ann, [ben]);
  await mesh.until(() => posts.sent.length === 1, 60_000);
  expect(posts.all[0]!.expiresMs).toBeLessThanOrEqual(posts.all[0]!.atMs + DAY_MS);
});

describe("a push that waits for a retry is cancelled", () => {
  type Team = Awaited<ReturnType<typeof pushTeam>> & { cara: Device };
  it.each<[string, (team: Team, mesh: Mesh) => Promise<unknown>, string | undefined]>([
    ["its target is removed", ({ ann }) => ann.client.store.revoke({ ...TEAM, member: "ben" }), undefined],
    [
      "its author becomes a reader",
      ({ ann }) => ann.client.store.setRole({ ...TEAM, member: "cara", role: "reader" }),
      "subscribed",
    ],
    [
      "the keeper is removed",
      ({ ann }, mesh) =>
        ann.client.store.removeKeeper({ ...TEAM, keeper: toHex(mesh.keeper().self), force: true }),
      undefined,
    ],
  ])("when %s", async (_, change, duty) => {
    await using mesh = new Mesh();
    const team = await pushTeam(mesh);
    const { ben, posts, keeper } = team;
    const cara = await team.invite("cara");
    posts.answer = UNAVAILABLE;
    await notify(mesh, cara, [ben]);
    await mesh.until(() => posts.all.length > 0);
    await change({ ...team, cara }, mesh);
    await mesh.pass(DELIVERY_MS);
    posts.answer = SENT;
    await mesh.until(() => keeper.figures().push!.ended.cancelled === 1, 60_000);
    expect([posts.sent, await dutyOf(mesh)]).toEqual([[], duty]);
  });
});

it("a cut notice is not pushed, even if its author is a member again", async () => {
  await using mesh = new Mesh();
  const { ann, ben, invite, posts } = await pushTeam(mesh);
  const cara = await invite("cara");
  mesh.cut(cara, ann, ben, mesh.keeper());
  await notify(mesh, cara, [ben], "beyond the cut");
  await ann.client.store.revoke({ ...TEAM, member: "cara" });
  await ann.client.store.readmit({ ...TEAM, member: "cara" });
  await mesh.pass(DELIVERY_MS);
  mesh.heal(cara, ann, ben, mesh.keeper());
  cara.node.redial();
  await mesh.pass(60_000);
  const counting = decodeNotice(await notify(mesh, cara, [ben]))!;
  await mesh.pass(DELIVERY_MS);
  expect(posts.all.map(({ noticeId }) => noticeId)).toEqual([noticeIdOf(counting, cara.self)]);
});

it("a notice is not pushed to a device whose removal arrives with it", async () => {
  await using mesh = new Mesh();
  const { ann, ben, posts } = await pushTeam(mesh);
  mesh.cut(ann, ben, mesh.keeper());
  await notify(mesh, ann, [ben]);
  await ann.client.store.revoke({ ...TEAM, member: "ben" });
  mesh.heal(ann, mesh.keeper());
  ann.node.redial();
  await mesh.until(async () => (await dutyOf(mesh)) === undefined, 60_000);
  await mesh.pass(DELIVERY_MS);
  expect(posts.all).toEqual([]);
});

it("a restored keeper pushes nothing to a device whose removal only its bars have", async () => {
  await using mesh = new Mesh({ hasKeeperDirectories: true });
  const { ann, ben, invite, posts } = await pushTeam(mesh);
  const { site } = mesh.keeper();
  const cara = await invite("cara");
  await subscribe(ann, "ann");
  await Promise.all([ben.stop(), cara.stop(), site.stop()]);
  const restore = await site.backUp({ keepsBars: true });
  mesh.keeper().start(PUSH);
  await ann.client.store.revoke({ ...TEAM, member: "ben" });
  await onKeeper(ann);
  await mesh.pass(DELIVERY_MS);
  await Promise.all([ann.stop(), site.stop()]);
  await restore();
  mesh.keeper().start(PUSH);
  await cara.start();
  await notify(mesh, cara, [ben, ann]);
  await mesh.until(() => posts.sent.length > 0, 60_000);
  await mesh.pass(DELIVERY_MS);
  expect(posts.sent).toEqual(["ann"]);
});

it("one person causes 200 pushes a day to one device, also across a restart", async () => {
  await using mesh = new Mesh();
  const { ann, ben, invite, recover, posts } = await pushTeam(mesh);
  const cara = await invite("cara");
  const tablet = await recover();
  for (let at = 0; at < 202; at++) {
    await notify(mesh, ann, [ben]);
    // A larger burst would exceed the pushes that may wait for a device.
    if (at % 40 === 0) await mesh.pass(DELIVERY_MS);
  }
  await mesh.until(() => posts.sent.length === 200, 60_000);
  await mesh.pass(DELIVERY_MS);
  await mesh.keeper().stop();
  const keeper = mesh.keeper().start(PUSH);
  await notify(mesh, tablet, [ben]);
  await notify(mesh, cara, [ben]);
  await mesh.pass(60_000);
  expect([posts.sent.length, keeper.figures().push!.ended.dropped]).toEqual([201, 1]);
  expect(await subscribe(ben, "ben")).toMatchObject({ state: "on", droppedCount: 3 });

  mesh.skip(DAY_MS);
  await notify(mesh, ann, [ben]);
  await mesh.pass(60_000);
  expect(posts.sent).toHaveLength(202);
});
