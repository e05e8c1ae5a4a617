import { kvstore } from "@lattice/kvstore";
import { describe, expect, it, onTestFinished } from "vitest";
import { until } from "../../../test/harness/until.ts";
import { memoryDevices } from "../src/memory/index.ts";
import { get, keyOf, put, type, type Notes } from "./team.ts";

/** Ann owns the store and has a phrase. Ben is a writer. The other devices have not joined. */
async function office() {
  const world = memoryDevices(["ann", "ben", "phone", "tablet", "spare"], { types: [kvstore] });
  onTestFinished(() => world.close());
  const [first, second, phone, tablet, spare] = world.devices;
  const phrase = await first!.newPhrase();
  const ann = await first!.create("notes", { ...type, phrase });
  const ben = await second!.join(await ann.invite(), type);
  await world.settled();
  return { ...world, ann, ben, phrase, phone: phone!, tablet: tablet!, spare: spare! };
}

/** The role and the devices of each person. */
async function peopleAt(handle: Notes): Promise<Record<string, string>> {
  const people = await handle.people();
  return Object.fromEntries(
    people.map(({ name, role, devices }) => [name, [role, ...devices.map(({ device }) => device)].join(" ")]),
  );
}

describe("a person", () => {
  it("goes by their id after the device that gave it to them was removed", async () => {
    const { ann, ben, settled, ...devices } = await office();
    const { id } = (await ben.people()).find(({ isMe }) => isMe)!;
    await devices.phone.join(await ben.addDevice(), type);
    await settled();
    await ann.removeDevice(id, { keep: ["ben (phone)"] });
    await ann.setRole(id, "reader");
    expect(await peopleAt(ann)).toEqual({ ann: "owner ann", ben: "reader phone" });
    await ann.remove(id);
    expect(await peopleAt(ann)).toEqual({ ann: "owner ann" });
  });

  it("adds a device without an admin, and is promoted and removed as a whole", async () => {
    const { ann, ben, part, join, settled, ...devices } = await office();
    part("ann");
    const phone = await devices.phone.join(await ben.addDevice(), type);
    await phone.renamePerson("Ben");
    await put(phone, "from");
    join();
    await settled();
    expect(await get(ann, "from")).toBe("v");
    expect(await peopleAt(ann)).toEqual({ ann: "owner ann", Ben: "writer ben phone" });
    const { id } = (await phone.people()).find(({ isMe }) => isMe)!;
    expect((await ben.members()).filter(({ person }) => person.id === id)).toMatchObject([
      { name: "Ben (ben)", isMe: true, isRemovable: false, person: { isMe: true, hasPhrase: false } },
      { name: "Ben (phone)", isMe: false, isRemovable: true, person: { isMe: true } },
    ]);

    await ann.setRole("Ben", "admin");
    expect((await ann.members()).filter(({ role }) => role === "admin")).toHaveLength(2);
    await ann.remove(await keyOf(phone));
    expect(await peopleAt(ann)).toEqual({ ann: "owner ann" });
    expect((await ann.members()).filter(({ person }) => person.id === id)).toHaveLength(2);
  });

  it("removes a lost device with its later writes and the devices that it has added, except those to keep", async () => {
    const { ann, ben, settled, ...devices } = await office();
    const phone = await devices.phone.join(await ben.addDevice(), type);
    await devices.tablet.join(await phone.addDevice(), type);
    await devices.spare.join(await phone.addDevice(), type);
    await put(phone, "before");
    await settled();
    const last = Date.now();
    await until(() => Date.now() > last + 1);
    await put(phone, "after");
    await settled();
    await ben.removeDevice("phone", { since: new Date(last + 1), keep: ["tablet"] });
    await settled();
    expect(await peopleAt(ann)).toMatchObject({ ben: "writer ben tablet" });
    expect([await get(ann, "before"), await get(ann, "after")]).toEqual(["v", undefined]);
  });

  it("needs the phrase to remove an older device, and returns with it after losing all", async () => {
    const { ann, ben, phrase, part, settled, ...devices } = await office();
    const phone = await devices.phone.join(await ann.addDevice(), type);
    await settled();
    await expect(phone.removeDevice("ann")).rejects.toMatchObject({
      code: "permission-denied",
      message: expect.stringContaining("phrase") as string,
    });
    await phone.removeDevice(await keyOf(ann), { phrase });
    await settled();
    part("ann");
    part("phone");

    const link = await ben.link();
    await expect(devices.tablet.join(link, { ...type, phrase: `${phrase}x` })).rejects.toMatchObject({
      code: "invalid-argument",
    });
    const other = await devices.tablet.newPhrase();
    await expect(devices.tablet.join(link, { ...type, phrase: other })).rejects.toThrow(/phrase/);
    const tablet = await devices.tablet.join(link, { ...type, phrase });
    expect((await tablet.status()).warnings).toEqual([]);
    await tablet.removeDevice("phone", { phrase, force: true });
    await put(tablet, "back");
    await settled();
    expect(await peopleAt(ben)).toEqual({ ann: "owner tablet", ben: "writer ben" });
    expect(await get(ben, "back")).toBe("v");
  });

  it("gets a phrase with an invite, and acts with its rank", async () => {
    const { ann, settled, ...devices } = await office();
    const phrase = await devices.phone.newPhrase();
    const cid = await devices.phone.join(await ann.invite({ role: "admin" }), {
      ...type,
      phrase,
      name: "cid",
    });
    await devices.spare.join(await ann.invite({ role: "admin" }), type);
    const tablet = await devices.tablet.join(await cid.addDevice(), type);
    await settled();
    expect((await ann.people()).find(({ name }) => name === "cid")).toMatchObject({ hasPhrase: true });
    await expect(tablet.setRole("spare", "writer")).rejects.toMatchObject({ code: "permission-denied" });
    await tablet.setRole("spare", "writer", { phrase });
    await tablet.remove("spare", { phrase });
    expect(Object.keys(await peopleAt(tablet)).toSorted()).toEqual(["ann", "ben", "cid"]);
  });

  it("is refused bad arguments", async () => {
    const { ann, phone } = await office();
    for (const call of [
      () => ann.removeDevice("phone", { since: new Date(Number.NaN) }),
      () => ann.removeDevice("phone", { keep: [1] as never }),
      () => ann.handOver("ben", { phrase: ["abandon"] as never }),
      () => ann.addDevice({ page: "nowhere" }),
      () => ann.renamePerson(" "),
      () => phone.create("other", { ...type, phrase: "" }),
    ])
      await expect(call()).rejects.toMatchObject({ code: "invalid-argument" });
  });
});
