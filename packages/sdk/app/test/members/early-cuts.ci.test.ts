/** A lost device is removed with a time that is far too early. */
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
