/** One device has made a new phrase, and another one cannot tell whether its user or a thief has done that. */
import { expect, it } from "vitest";
import { failureOf } from "../../../../../test/harness/failure-of.ts";
import { problemOf } from "../../src/index.ts";
import { codesOf, refusalOf, scene } from "./account-scene.ts";

const ASKS_FOR_PHRASE = "phrase-needed: bring-teams,give-phrase,without-phrase";

/** The phone has made a new phrase while the laptop was off, and is gone. The tablet has recovered with that phrase. */
async function afterNewPhrase(world: ReturnType<typeof scene>) {
  const first = await world.start("laptop");
  const phone = await world.start("phone");
  const tablet = await world.start("tablet");
  await first.found("flat");
  const oldPhrase = await first.savePhrase();
  await phone.recover({ phrase: oldPhrase });
  await world.mesh.device("laptop").stop();
  await phone.account.newPhrase();
  const phrase = await phone.savePhrase();
  await world.mesh.device("phone").stop();
  await tablet.recover({ phrase });
  const laptop = await world.start("laptop");
  return { laptop, tablet, oldPhrase, phrase, calls: world.mesh.device("laptop").client };
}

it("refuses to take a newer phrase along, even with force, and changes nothing", async () => {
  await using world = scene();
  const { laptop, phrase, calls } = await afterNewPhrase(world);
  expect(await refusalOf(calls.node.removeFromAccount({ device: "phone", force: true }))).toBe(
    ASKS_FOR_PHRASE,
  );
  for (const choices of [{}, { force: true }, { keep: ["tablet"] }, { since: 1, force: true }])
    expect(await refusalOf(laptop.account.removeDevice("phone", choices))).toBe(ASKS_FOR_PHRASE);
  expect(await refusalOf(laptop.account.removeDevice("phone", { phrase }))).toBe("phrase-wrong: bring-teams");
  for (const choices of [{}, { phrase }])
    expect(
      await refusalOf(calls.store.revokeDevice({ store: "flat", device: "phone", force: true, ...choices })),
    ).toBe("phrase-needed: bring-teams,give-phrase");

  const losses = await laptop.account.removeDevice("phone", { dryRun: true });
  expect(losses).toContainEqual(
    expect.objectContaining({ code: "would-remove", data: { devices: "tablet" } }),
  );
  expect(codesOf(losses).filter((code) => code === "newer-phrase")).toHaveLength(1);
  expect((await laptop.status()).devices).toHaveLength(2);
  expect(laptop.people("flat")).toEqual(["laptop,phone,tablet"]);
});

it("moves with the newer phrase alone, and a removal then spares that phrase and its devices", async () => {
  await using world = scene();
  const { laptop, tablet, oldPhrase, phrase, calls } = await afterNewPhrase(world);
  await calls.node.recoverAccount({ phrase, bringTeams: true });
  const earlier = await failureOf(laptop.account.confirmPhrase(oldPhrase));
  expect(problemOf(earlier).text).toContain("an earlier recovery phrase of yours");
  await laptop.account.removeDevice("phone", { phrase, force: true });
  await world.mesh.pass(3_000);
  for (const each of [laptop, tablet])
    expect(await each.status()).toMatchObject({ saved: true, warnings: [] });
  const next = await world.start("next");
  expect(await next.recover({ phrase })).toEqual([]);
  expect(next.people("flat")).toEqual(["laptop,next,tablet"]);
});

it("removes a thief's phrase with withoutPhrase", async () => {
  await using world = scene();
  const { laptop, oldPhrase } = await afterNewPhrase(world);
  await laptop.account.removeDevice("phone", { withoutPhrase: true, force: true });
  expect(laptop.people("flat")).toEqual(["laptop"]);
  expect((await laptop.status()).saved).toBe(false);
  await laptop.account.confirmPhrase(oldPhrase);
  expect(await laptop.status()).toMatchObject({ saved: true, warnings: [] });
});

it("warns both devices if each has replaced the same phrase, until one follows the other", async () => {
  await using world = scene();
  const { laptop, tablet, phrase } = await afterNewPhrase(world);
  await laptop.account.newPhrase();
  await laptop.savePhrase();
  await world.mesh.pass(3_000);
  for (const each of [laptop, tablet])
    expect((await each.status()).warnings).toEqual([expect.stringContaining("a newer phrase")]);
  expect(await refusalOf(laptop.account.removeDevice("phone", { force: true }))).toBe(ASKS_FOR_PHRASE);
  await laptop.recover({ phrase, bringTeams: true });
  await world.mesh.pass(3_000);
  for (const each of [laptop, tablet])
    expect(await each.status()).toMatchObject({ saved: true, warnings: [] });
});

it("finds the newer account on another device, if the team has no keeper", async () => {
  await using world = scene();
  const laptop = await world.start("laptop");
  const desk = await world.start("desk");
  const phone = await world.start("phone");
  const callsOf = (name: string) => world.mesh.device(name).client.node;
  await callsOf("laptop").createTeam({ name: "flat" });
  await laptop.savePhrase();
  for (const each of [desk, phone]) await each.joinAccount(await laptop.account.link());
  await phone.account.newPhrase();
  const phrase = await phone.savePhrase();
  await world.mesh.pass(3_000);
  const { account } = await callsOf("laptop").recoverAccount({ phrase, bringTeams: true });
  expect(account!.devices.map(({ name }) => name).sort()).toEqual(["laptop", "phone"]);
});

it("advises a move for a newer phrase that it has not heard of, and the move works", async () => {
  await using world = scene();
  const laptop = await world.start("laptop");
  const phone = await world.start("phone");
  await laptop.found("flat");
  await phone.recover({ phrase: await laptop.savePhrase() });
  await (await world.start("ben")).join(await (await laptop.resume())!.invite());
  await world.mesh.pass(3_000);
  await world.keeper.stop();
  await world.mesh.device("laptop").stop();
  await phone.account.newPhrase({ force: true });
  const phrase = await phone.savePhrase();
  await world.mesh.device("phone").stop();

  const behind = await world.start("laptop");
  const { store } = world.mesh.device("laptop").client;
  expect(await refusalOf(behind.account.confirmPhrase(phrase))).toBe("phrase-wrong: bring-teams");
  expect(await refusalOf(behind.account.removeDevice("phone", { phrase }))).toBe("phrase-wrong: bring-teams");
  const demotion = { store: "flat", member: "ben", role: "reader", phrase };
  expect(await refusalOf(store.setRole(demotion))).toBe("phrase-wrong: retry");

  world.keeper.start();
  await world.start("phone");
  await world.mesh.pass(60_000);
  await store.setRole(demotion);
  await behind.recover({ phrase, bringTeams: true });
  await behind.account.confirmPhrase(phrase);
});
