/** A join resolves, and a write counts as saved, only for a device that the other members take for one of theirs. */
import { expect, it, vi } from "vitest";
import { allOf } from "../../../../../test/harness/nodes/steps.ts";
import { codesOf, refusalOf, scene } from "./account-scene.ts";

type World = ReturnType<typeof scene>;
type Device = Awaited<ReturnType<World["start"]>>;

/** A service gets the parts of its node. */
class MembershipAccess {
  readonly membership: Record<"peersOf" | "mayRead" | "whyRemoved", (...args: never[]) => unknown>;

  constructor({ membership }: Pick<MembershipAccess, "membership">) {
    this.membership = membership;
  }
}

/** Ann's team, with Ben on a laptop and a phone that reach each other. */
async function flat(world: World) {
  const ann = await world.start("ann");
  const laptop = await world.start("laptop");
  const phone = await world.start("phone");
  const hers = await ann.found("flat");
  const his = await laptop.join(await hers.invite());
  const phrase = await laptop.savePhrase();
  await phone.recover({ phrase });
  await world.mesh.pass(5_000);
  const amounts = async () =>
    (await hers.tables.costs.list({ orderBy: "amount" })).map(({ amount }) => amount);
  return { ann, laptop, phone, hers, his, phrase, amounts };
}

async function write(device: Device, amount: number): Promise<void> {
  const team = (await device.resume())!;
  await team.tables.costs.insert({ amount });
  await team.close();
}

it("remembers the removal while only the person's own devices answer, until one brings the readmission", async () => {
  await using world = scene();
  const { mesh, keeper } = world;
  const { ann, hers, his, amounts } = await flat(world);
  const link = await his.link();
  await hers.remove("laptop");
  await mesh.pass(5_000);
  await his.close();
  await keeper.stop();
  for (const name of ["laptop", "phone"]) {
    await mesh.device(name).stop();
    mesh.cut(ann.node, mesh.device(name));
  }
  const laptop = await world.start("laptop");
  const phone = await world.start("phone");
  await mesh.pass(5_000);
  expect(phone.node.livePeers(phone.node.open("flat"))).toHaveLength(1);
  expect(await refusalOf(phone.join(link))).toBe("removed: ask-invite,ask-readmission");
  expect(await phone.teamNames()).toEqual(["flat: ended"]);

  await hers.readmit("laptop");
  mesh.heal(ann.node, laptop.node);
  await mesh.until(async () => expect(await phone.teamNames()).toEqual(["flat: member"]), 120_000);
  await write(phone, 1);
  await mesh.until(async () => expect(await amounts()).toEqual([1]), 60_000);
});

it("does not take the word of another removed person, and takes back what only they have confirmed", async () => {
  await using world = scene();
  const { mesh, keeper } = world;
  const { ann, laptop, phone, hers, his } = await flat(world);
  const cara = await world.start("cara");
  await cara.join(await hers.invite());
  await mesh.pass(5_000);
  const removed = [laptop.node, phone.node, cara.node];
  for (const peer of [ann.node, keeper]) mesh.cut(peer, ...removed);
  await hers.remove("laptop", { force: true });
  await hers.remove("cara", { force: true });
  await his.tables.costs.insert({ amount: 1 });
  await mesh.pass(5_000);
  expect((await his.store.status()).unconfirmedCount).toBe(0);

  mesh.heal(keeper, ...removed);
  await mesh.until(async () => (await his.store.status()).membership === "removed", 120_000);
  await mesh.pass(1_000);
  expect((await his.store.status()).unconfirmedCount).toBeGreaterThan(0);
  expect(await refusalOf(his.tables.costs.insert({ amount: 2 }))).toBe("removed: ask-readmission");
});

it("still writes while the keeper disputes the refusal of an admin", async () => {
  await using world = scene();
  const { mesh, keeper } = world;
  const { ann, laptop, hers, his } = await flat(world);
  mesh.cut(ann.node, keeper, mesh.device("phone"));
  await hers.remove("laptop", { force: true });
  await mesh.pass(5_000);
  expect(laptop.node.departures.stateOf(laptop.node.open("flat"))?.isDisputed).toBe(true);
  await his.tables.costs.insert({ amount: 1 });
});

/** Makes a device refuse all its peers as removed. */
function lie({ node }: Device): void {
  const { membership } = node.service(MembershipAccess);
  vi.spyOn(membership, "peersOf").mockReturnValue([]);
  vi.spyOn(membership, "mayRead").mockReturnValue(false);
  vi.spyOn(membership, "whyRemoved").mockReturnValue("somebody has removed this node from the store");
}

it("lets an owner remove a member who falsely refuses them, and forgets that refusal then", async () => {
  await using world = scene();
  const { mesh, keeper } = world;
  const { ann, laptop, phone, hers } = await flat(world);
  const cara = await world.start("cara");
  await cara.join(await hers.invite({ role: "admin" }));
  await mesh.pass(5_000);
  mesh.cut(ann.node, keeper, laptop.node, phone.node, cara.node);
  lie(cara);
  await mesh.pass(5_000);
  mesh.heal(ann.node, cara.node);
  await mesh.until(async () => (await hers.store.status()).membership === "removed", 120_000);
  expect(await refusalOf(hers.remove("laptop", { force: true }))).toBe("removed: ask-readmission");

  await hers.remove("cara", { force: true });
  expect((await hers.store.status()).membership).toBe("member");
  await hers.tables.costs.insert({ amount: 1 });
});

it("lets a removed admin neither remove a member who refuses them, nor add a device", async () => {
  await using world = scene();
  const { mesh } = world;
  const { hers } = await flat(world);
  const cara = await world.start("cara");
  const team = await cara.join(await hers.invite({ role: "admin" }));
  await mesh.pass(5_000);
  await hers.remove("cara");
  await mesh.pass(10_000);
  expect(await refusalOf(team.remove("laptop", { force: true }))).toBe("removed: ask-readmission");
  const { store } = mesh.device("cara").client;
  await expect(store.addDevice({ store: "flat" })).rejects.toThrow("has removed this node");
});

it("asks a newcomer to try again while the inviter checks a sign-out", async () => {
  await using world = scene();
  const { mesh, keeper } = world;
  const ann = await world.start("ann");
  const invite = await (await ann.found("flat")).invite();
  const ben = await world.start("ben");
  mesh.cut(ben.node, keeper);
  await ann.node.departures.whileWritesPause(async () => {
    expect(await refusalOf(ben.join(invite))).toMatch(/^nobody-reachable: retry/);
  });
  await ben.join(invite);
  expect(ann.people("flat")).toEqual(["ann", "ben"]);
});

it("does not take a new invite for an unused one while nobody can say whether the device was removed", async () => {
  await using world = scene();
  const { mesh, keeper } = world;
  const { ann, laptop, phone, hers, his, amounts } = await flat(world);
  await his.close();
  for (const peer of [ann.node, keeper]) mesh.cut(peer, laptop.node, phone.node);
  await hers.remove("laptop", { force: true });
  const invite = await hers.invite();
  expect(await refusalOf(laptop.join(invite))).toMatch(/^nobody-reachable: retry/);

  for (const peer of [ann.node, keeper]) mesh.heal(peer, laptop.node, phone.node);
  await (await laptop.join(invite)).tables.costs.insert({ amount: 1 });
  await mesh.until(async () => expect(await amounts()).toEqual([1]), 60_000);
});

it("links no device to an account that has removed the maker of the link", async () => {
  await using world = scene();
  const { mesh, keeper } = world;
  const { laptop, phone, phrase } = await flat(world);
  const link = await phone.account.link();
  await laptop.account.removeDevice("phone", { phrase });
  await mesh.pass(5_000);
  const tablet = await world.start("tablet");
  mesh.cut(tablet.node, keeper, laptop.node);
  await expect(tablet.joinAccount(link)).rejects.toThrow("the inviter is no longer allowed to invite");
});

it("tells a device that has left alone why it stays out, and does not let it ask", async () => {
  await using world = scene();
  const { mesh } = world;
  const { ann, phone, hers } = await flat(world);
  await (await phone.resume())!.leave({ withoutPhrase: true });
  await mesh.pass(60_000);
  expect(await refusalOf(phone.join(await hers.invite({ uses: 5 })))).toBe("removed: ask-invite");
  expect(codesOf((await hers.store.status()).problems)).not.toContain("member-asks-back");

  const { problems } = await phone.account.status.ready();
  const advice = problems.flatMap((each) => each.advice).find(({ kind }) => kind === "ask-readmission");
  await hers.readmit(advice!.subject!);
  await mesh.until(async () => expect(await phone.teamNames()).toEqual(["flat: member"]), 600_000);
  expect(ann.people("flat")).toEqual(["ann", "laptop,phone"]);
});

it("adds no device that its person's leaving has removed to that person, once they are back", async () => {
  await using world = scene();
  const { mesh } = world;
  const { ann, laptop, phone, hers, his, phrase } = await flat(world);
  const link = await hers.link();
  await mesh.device("phone").stop();
  await his.leave({ withoutPhrase: true });
  await mesh.pass(5_000);
  const tablet = await world.start("tablet");
  await allOf(mesh.device("tablet").client.node.join({ token: link, phrase }));
  await mesh.pass(5_000);
  expect(ann.people("flat")).toEqual(["ann", "tablet"]);

  mesh.cut(phone.node, laptop.node, tablet.node);
  await (await world.start("phone")).join(await hers.invite());
  expect(ann.people("flat")).toEqual(["ann", "phone", "tablet"]);
});

it("lets no former device ask back in once its person has another device in the team", async () => {
  await using world = scene();
  const { mesh } = world;
  const { ann, laptop, hers, his, phrase } = await flat(world);
  const link = await hers.link();
  await mesh.device("phone").stop();
  await his.leave({ withoutPhrase: true });
  await mesh.pass(5_000);
  const tablet = await world.start("tablet");
  const phone = await world.start("phone");
  mesh.cut(phone.node, laptop.node, tablet.node);
  const invite = await hers.invite({ uses: 5 });
  const asksBack = async () => codesOf((await hers.store.status()).problems).includes("member-asks-back");
  expect(await refusalOf(phone.join(invite))).toBe("awaiting-admin: ask-readmission");
  expect(await asksBack()).toBe(true);

  await allOf(mesh.device("tablet").client.node.join({ token: link, phrase }));
  await mesh.pass(5_000);
  expect(await refusalOf(phone.join(invite))).toBe("removed: ask-invite");
  expect(await asksBack()).toBe(false);
  expect(ann.people("flat")).toEqual(["ann", "tablet"]);
});

it("does not take a disputed refusal for the confirmation of a departure", async () => {
  await using world = scene();
  const { mesh, keeper } = world;
  const { ann, laptop, phone, hers } = await flat(world);
  const cara = await world.start("cara");
  await cara.join(await hers.invite());
  await mesh.pass(5_000);
  mesh.cut(cara.node, ann.node, keeper, laptop.node, phone.node);
  lie(cara);
  await mesh.pass(5_000);
  mesh.heal(cara.node, laptop.node);
  mesh.cut(laptop.node, keeper, phone.node);
  const { departures } = laptop.node;
  const root = laptop.node.open("flat");
  await mesh.until(() => departures.stateOf(root)?.isDisputed === true, 120_000);

  await departures.leave(root);
  expect(departures.stateOf(root)?.kind).toBe("left");
  expect(ann.people("flat")).toEqual(["ann", "cara", "phone"]);
});

it("recovers through a device that was removed alone, also while its refusers are unreachable", async () => {
  await using world = scene();
  const { mesh, keeper } = world;
  const { ann, laptop, phone, phrase } = await flat(world);
  const token = await (await phone.resume())!.link();
  await laptop.account.removeDevice("phone", { phrase });
  await mesh.pass(5_000);
  const recover = (name: string) => allOf(mesh.device(name).client.node.join({ token, phrase }));
  await world.start("tablet");
  await recover("tablet");
  await mesh.until(async () => expect(ann.people("flat")).toEqual(["ann", "laptop,tablet"]));

  const desktop = await world.start("desktop");
  for (const { node } of [phone, desktop]) mesh.cut(node, ann.node, keeper, laptop.node);
  mesh.cut(desktop.node, mesh.device("tablet"));
  await mesh.pass(120_000);
  await recover("desktop");
  mesh.heal(desktop.node, ann.node);
  await mesh.until(async () => expect(ann.people("flat")).toEqual(["ann", "desktop,laptop,tablet"]), 120_000);
});
