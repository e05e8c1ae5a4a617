/** A lost device is removed with a time that is far too early. */
import { toHex } from "@lattice/model";
import { expect, it } from "vitest";
import { refusalOf, scene } from "./account-scene.ts";

it("names the removals and returns that it undoes, and keeps people with their names", async () => {
  await using world = scene();
  const laptop = await world.start("laptop");
  const phone = await world.start("phone");
  const first = await laptop.found("flat");
  const phrase = await laptop.savePhrase();
  await phone.recover({ phrase });
  const second = (await phone.resume())!;
  for (const [name, team] of [
    ["ben", first],
    ["cara", first],
    ["dan", second],
  ] as const) {
    await (await (await world.start(name)).join(await team.invite())).close();
    await world.mesh.pass(1_000);
    await world.mesh.device(name).stop();
  }
  await first.remove("cara");
  await second.remove("ben");
  await second.readmit("cara");
  await world.mesh.device("phone").stop();

  const removal = { phrase, since: 1 };
  const found = await laptop.account.removeDevice("phone", { ...removal, dryRun: true });
  const named = (wanted: string) =>
    String(Reflect.get(found.find(({ code }) => code === wanted)!.data, "members"))
      .split(", ")
      .sort();
  expect(named("would-evict")).toEqual(["cara", "dan"]);
  expect(named("would-undo")).toEqual(["ben", "cara"]);
  expect(await refusalOf(laptop.account.removeDevice("phone", removal))).toMatch(/^would-evict/);
  await laptop.account.removeDevice("phone", { ...removal, keepAdmitted: true });
  expect((await first.store.people()).map(({ name }) => name).sort()).toEqual([
    "ben",
    "cara",
    "dan",
    "laptop",
  ]);
});

it.each(["removed", "left"])("keeps the earlier rows of somebody who has returned (%s)", async (how) => {
  await using world = scene();
  const laptop = await world.start("laptop");
  const phone = await world.start("phone");
  const ben = await world.start("ben");
  const first = await laptop.found("flat");
  const phrase = await laptop.savePhrase();
  await phone.recover({ phrase });
  const second = (await phone.resume())!;
  const own = await ben.join(await second.invite());
  const id = await own.tables.costs.insert({ amount: 1 });
  await world.mesh.pass(1_000);
  await (how === "left" ? own.leave() : second.remove("ben"));
  await world.mesh.pass(3_000);
  await second.readmit("ben");
  await laptop.account.removeDevice("phone", { phrase, since: 1, keepAdmitted: true });
  await world.mesh.pass(3_000);
  expect(laptop.people("flat")).toHaveLength(2);
  expect((await first.tables.costs.get(id))?.amount).toBe(1);
});

it.each(["removed", "signed out"])(
  "keeps the rows of a member's former device, which stays out (%s)",
  async (how) => {
    await using world = scene();
    const laptop = await world.start("laptop");
    const phone = await world.start("phone");
    const old = await world.start("old");
    const next = await world.start("next");
    const first = await laptop.found("flat");
    const phrase = await laptop.savePhrase();
    await phone.recover({ phrase });
    const own = await old.join(await (await phone.resume())!.invite());
    const id = await own.tables.costs.insert({ amount: 1 });
    const bens = { phrase: await old.savePhrase() };
    await next.recover(bens);
    await (how === "removed" ? next.account.removeDevice("old", bens) : old.account.signOut());
    await world.mesh.pass(3_000);
    const warnings = await laptop.account.removeDevice("phone", { phrase, since: 1, keepAdmitted: true });
    expect(warnings.filter(({ text }) => text.includes("of old"))).toEqual([]);
    await world.mesh.pass(3_000);
    expect(laptop.people("flat")).toEqual(["laptop", "next"]);
    expect((await first.tables.costs.get(id))?.amount).toBe(1);
  },
);

it.each(["admitted", "promoted", "independent"])(
  "names the changes of another admin if their role rests on the device (%s)",
  async (how) => {
    await using world = scene();
    const laptop = await world.start("laptop");
    const phone = await world.start("phone");
    const first = await laptop.found("flat");
    const phrase = await laptop.savePhrase();
    await phone.recover({ phrase });
    const second = (await phone.resume())!;
    for (const name of ["ben", "cara"]) await (await world.start(name)).join(await first.invite());
    const invite = await (how === "admitted" ? second : first).invite({
      role: how === "promoted" ? "writer" : "admin",
    });
    const dans = await (await world.start("dan")).join(invite);
    await world.mesh.pass(1_000);
    if (how === "promoted") await second.setRole("dan", "admin");
    await first.remove("cara");
    await world.mesh.pass(1_000);
    await dans.remove("ben");
    await dans.readmit("cara");
    await world.mesh.pass(1_000);

    const found = await laptop.account.removeDevice("phone", { phrase, since: 1, keepAdmitted: true });
    const isUndone = how !== "independent";
    expect(laptop.people("flat").includes("ben")).toBe(isUndone);
    expect(found.filter(({ code }) => code === "would-undo").map(({ data }) => data)).toEqual(
      isUndone ? [{ team: "flat", members: "ben, cara" }] : [],
    );
  },
);

it("keeps a device that somebody has added since a readmission that it undoes", async () => {
  await using world = scene();
  const laptop = await world.start("laptop");
  const phone = await world.start("phone");
  const ben = await world.start("ben");
  const first = await laptop.found("flat");
  const phrase = await laptop.savePhrase();
  await phone.recover({ phrase });
  await ben.join(await first.invite());
  const bens = { phrase: await ben.savePhrase() };
  await first.remove("ben");
  await world.mesh.pass(3_000);
  await (await phone.resume())!.readmit("ben");
  await world.mesh.pass(3_000);
  const tablet = await world.start("tablet");
  expect(await tablet.recover(bens)).toEqual([]);
  await world.mesh.pass(3_000);
  await laptop.account.removeDevice("phone", { phrase, since: 1, keepAdmitted: true });
  const devices = laptop.node.open("flat").system.devicesOf(ben.node.self);
  expect(devices.map((key) => toHex(key))).toEqual([toHex(ben.node.self), toHex(tablet.node.self)]);
});

it("names a second member that has become part of its person, and keeps its rows", async () => {
  await using world = scene();
  const laptop = await world.start("laptop");
  const phone = await world.start("phone");
  const tablet = await world.start("tablet");
  const first = await laptop.found("flat");
  const phrase = await laptop.savePhrase();
  await phone.recover({ phrase });
  const second = await tablet.join(await (await phone.resume())!.invite());
  await second.rename("second");
  const id = await second.tables.costs.insert({ amount: 1 });
  await tablet.recover({ phrase, bringTeams: true });
  await world.mesh.pass(3_000);

  const removal = { phrase, since: 1 };
  await expect(laptop.account.removeDevice("phone", removal)).rejects.toThrow("the writes of tablet:");
  await laptop.account.removeDevice("phone", { ...removal, keepAdmitted: true });
  await world.mesh.pass(3_000);
  expect(laptop.people("flat")).toEqual(["laptop,tablet"]);
  expect((await first.tables.costs.get(id))?.amount).toBe(1);
});
