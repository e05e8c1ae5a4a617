/** A removed device gives the same answers after a restart, and when it learns of its removal during the call. */
import { describe, expect, it } from "vitest";
import { failureOf } from "../../../../../test/harness/failure-of.ts";
import { refusalOf, scene } from "./account-scene.ts";

type World = ReturnType<typeof scene>;

/** Ann owns "flat", and Ben owns "club", which has no keeper. Ann's laptop and phone are in both. */
async function twoTeams(world: World) {
  const { mesh } = world;
  const phone = await world.start("phone");
  const ben = await world.start("ben");
  await phone.found("flat");
  const club = await ben.create("club");
  await phone.join(await club.invite());
  const phrase = await phone.savePhrase();
  await mesh.pass(5_000);
  const laptop = await world.start("laptop");
  await laptop.recover({ phrase });
  await mesh.pass(5_000);

  async function removeLaptopFrom(store: string): Promise<void> {
    await mesh.device("phone").client.store.revokeDevice({ store, device: "laptop", force: true });
    await mesh.pass(5_000);
  }
  async function restartWithout(...peers: { stop(): Promise<unknown> }[]) {
    for (const each of [mesh.device("laptop"), mesh.device("phone"), mesh.device("ben"), ...peers])
      await each.stop();
    return await world.start("laptop");
  }
  return { phone, laptop, ben, phrase, removeLaptopFrom, restartWithout };
}

describe("a device that has heard of its removal before a restart", () => {
  it("destroys no team, and keeps it on the list", async () => {
    await using world = scene();
    const { removeLaptopFrom, restartWithout } = await twoTeams(world);
    await removeLaptopFrom("flat");
    const laptop = await restartWithout(world.keeper);
    const flat = (await laptop.resume({ store: "flat" }))!;
    expect(await refusalOf(flat.destroy())).toBe("team-ended: ");
    expect(await laptop.teamNames()).toEqual(["club: member", "flat: ended"]);
  });

  it("recovers the account only by joining it again", async () => {
    await using world = scene();
    const { phrase, removeLaptopFrom, restartWithout } = await twoTeams(world);
    await removeLaptopFrom("my-account");
    const laptop = await restartWithout(world.keeper);
    expect(await refusalOf(laptop.recover({ phrase }))).toMatch(/^keeper-unreachable/);
    expect((await laptop.status()).state).toBe("ended");

    world.keeper.start();
    await laptop.recover({ phrase });
    expect((await laptop.status()).state).toBe("active");
  });
});

it("does not delete the account everywhere when its removal turns out to be a lie", async () => {
  await using world = scene();
  const { mesh, keeper } = world;
  const { phone, laptop, phrase, removeLaptopFrom, restartWithout } = await twoTeams(world);
  // The keeper never gets the phone's revocation.
  mesh.cut(keeper, phone.node, laptop.node);
  await mesh.pass(60_000);
  await removeLaptopFrom("my-account");
  const restarted = await restartWithout();
  expect((await restarted.status()).state).toBe("ended");

  mesh.heal(restarted.node, keeper);
  await expect(restarted.account.delete({ phrase })).rejects.toThrow("in the account after all");
  expect((await restarted.status()).state).toBe("active");
});

it("comes back by a recovery whose sync is the first to show the removal", async () => {
  await using world = scene();
  const { mesh, keeper } = world;
  const { phone, laptop, ben, phrase } = await twoTeams(world);
  mesh.cut(laptop.node, keeper, phone.node, ben.node);
  await phone.account.removeDevice("laptop", { phrase, force: true });
  await mesh.pass(60_000);
  mesh.heal(laptop.node, keeper);
  await laptop.recover({ phrase });
  expect((await laptop.status()).state).toBe("active");
  expect(await laptop.teamNames()).toContain("flat: member");
});

it("warns that a removed device still reads what an unmoved one writes, until that has moved", async () => {
  await using world = scene();
  const { phone, laptop } = await twoTeams(world);
  await phone.account.newPhrase();
  const phrase = await phone.savePhrase();
  await world.mesh.device("phone").stop();
  const tablet = await world.start("tablet");
  await tablet.recover({ phrase });
  // The phone outranks the new phrase in the teams, so the call fails there.
  const remove = () => tablet.account.removeDevice("phone", { phrase, force: true });
  await expect(remove()).rejects.toThrow("phone may still read the private rows of laptop");

  await laptop.joinAccount(await tablet.account.link(), { phrase, bringTeams: true, force: true });
  await world.mesh.pass(5_000);
  expect(String(await failureOf(remove()))).not.toContain("private rows");
});
