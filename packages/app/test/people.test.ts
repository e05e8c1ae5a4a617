import { memoryDevices } from "@lattice/handle/memory";
import { rows } from "@lattice/rows";
import { expect, it } from "vitest";
import { until } from "../../../test/harness/until.ts";
import { inMemory } from "../src/memory.ts";
import { tracker } from "./tracker.ts";

it("two devices are one person in members, authors, conflicts and presence", async () => {
  await using network = await inMemory(tracker, "ann", "ben", { name: "phone", deviceOf: "ben" });
  const [ann, ben, phone] = network.members;
  await phone.rename("Ben");
  const issue = await ben.tables.issues.insert({ title: "Fix the roof" });
  await network.settled();
  network.part(phone);
  await ben.tables.issues.update(issue, { title: "Fix the door" });
  await phone.tables.issues.update(issue, { title: "Fix the wall" });
  await network.join();

  const { id } = await ben.me.ready();
  expect(await phone.me.ready()).toMatchObject({ id, name: "Ben", device: "phone", role: "writer" });
  expect((await ann.members.ready()).filter(({ isMe }) => !isMe)).toMatchObject([
    { id, name: "Ben", devices: [{ name: "ben" }, { name: "phone" }] },
  ]);
  const row = (await phone.tables.issues.get(issue))!;
  expect(row.$author).toMatchObject({ id, name: "Ben", device: "ben", isMe: true });
  const authors = row.$conflicts.title!.map(({ by }) => `${by.id} ${by.device}`);
  expect(authors.toSorted()).toEqual([`${id} ben`, `${id} phone`]);

  for (const team of [ben, phone]) team.setPresence({ viewing: issue });
  await until(async () =>
    expect((await ann.presence.ready()).map(({ member }) => member.id)).toEqual([id, id]),
  );

  await ben.removeDevice((await ben.me.ready()).devices.find(({ isThisDevice }) => !isThisDevice)!);
  await network.settled();
  await until(async () => expect((await phone.me.ready()).role).toBeUndefined());
  expect((await ann.members.ready()).find((member) => member.id === id)!.devices).toHaveLength(1);
});

it("an owner returns with the phrase, and hands the team over", async () => {
  await using network = memoryDevices(["ann", "ben", "tablet"], { types: [rows] });
  const [laptop, other, tablet] = network.devices;
  const phrase = await tracker.newPhrase({ device: laptop });
  const lost = await tracker.create("team", { device: laptop, phrase });
  const ben = await tracker.join(await lost.invite(), { device: other });
  const { id } = await lost.me.ready();
  await network.settled();
  await lost.close();

  const ann = await tracker.join(await ben.link(), { device: tablet, phrase });
  expect(await ann.me.ready()).toMatchObject({ id, name: "ann", role: "owner", hasPhrase: true });
  await ann.handOver("ben", { phrase });
  await until(async () => expect((await ben.me.ready()).role).toBe("owner"));
  await Promise.all([ann.close(), ben.close()]);
});

it("a device in memory needs an earlier member as its person", async () => {
  await expect(inMemory(tracker, "ann", { name: "phone", deviceOf: "ben" })).rejects.toThrow(
    /earlier member/,
  );
});
