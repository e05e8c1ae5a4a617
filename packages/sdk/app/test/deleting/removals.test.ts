/** What a removal tells its caller, and what it keeps of the removed device's offline writes. */
import { expect, it } from "vitest";
import { z } from "zod";
import { defineApp, table, type Problem } from "../../src/index.ts";
import { codesOf, refusalOf, scene, untilReported } from "../members/account-scene.ts";

const missedIn = (problems: readonly Problem[]) => problems.filter(({ code }) => code === "writes-missed");

it("reports the private rows that a removed device hands over, and keeps them on request", async () => {
  await using world = scene();
  const { mesh, keeper } = world;
  const laptop = await world.start("laptop");
  await laptop.found("flat");
  const phrase = await laptop.savePhrase();
  const own = (await laptop.account.open())!;
  const phone = await world.start("phone");
  await phone.recover({ phrase });
  const { notes } = (await phone.account.open())!.tables;
  await mesh.pass(3_000);
  mesh.cut(phone.node, laptop.node, keeper);
  await notes.insert({ text: "on the train" });
  await laptop.account.removeDevice("phone");
  mesh.heal(phone.node, keeper);
  phone.node.redial();

  const missed = async () => missedIn((await laptop.account.status.ready()).problems);
  await untilReported(world, async () => expect(await missed()).toMatchObject([{ data: { count: 1 } }]));
  expect(await own.tables.notes.list()).toEqual([]);
  const [advice] = (await missed())[0]!.advice;
  expect(advice!.kind).toBe("keep-private-writes");
  expect(await own.keepWrites(advice!.subject!)).toBe(1);
  expect(await own.tables.notes.list()).toMatchObject([{ text: "on the train" }]);
  await untilReported(world, async () => expect(await missed()).toEqual([]));
});

it("keeps the private rows of a removed device that was the first to open those tables", async () => {
  await using world = scene();
  const { mesh, keeper } = world;
  const laptop = await world.start("laptop");
  await laptop.found("flat");
  const phrase = await laptop.savePhrase();
  const phone = await world.start("phone");
  await phone.recover({ phrase });
  await mesh.pass(3_000);
  mesh.cut(phone.node, laptop.node, keeper);
  await (await phone.account.open())!.tables.notes.insert({ text: "on the train" });
  await laptop.account.removeDevice("phone");
  mesh.heal(phone.node, keeper);
  phone.node.redial();

  const missed = async () => missedIn((await laptop.account.status.ready()).problems);
  await untilReported(world, async () => expect(await missed()).toMatchObject([{ data: { count: 1 } }]));
  const own = (await laptop.account.open())!;
  expect(await own.keepWrites("phone")).toBe(1);
  expect(await own.tables.notes.list()).toMatchObject([{ text: "on the train" }]);
});

const chatApp = defineApp({
  tables: { tasks: table({ title: z.string() }) },
  circleTables: { messages: table({ text: z.string() }, { write: "author" }) },
  account: {},
});

/** Ben is offline, and writes a first message to Cara and then a task. Ann removes him, and he reaches the keeper. */
async function firstMessage(world: ReturnType<typeof scene>, role: "writer" | "admin") {
  const { mesh, keeper } = world;
  const start = async (name: string) => chatApp.on({ device: (await world.start(name)).device });
  const ann = await (await start("ann")).create({ name: "flat", token: keeper.token() });
  const ben = await (await start("ben")).join(await ann.invite({ role }));
  const cara = await (await start("cara")).join(await ann.invite());
  await mesh.pass(3_000);
  await ben.synced();
  const { id: benId } = await ben.me.ready();
  const { id: caraId } = await cara.me.ready();
  mesh.cut(mesh.device("ben"), mesh.device("ann"), mesh.device("cara"), keeper);
  await ben.circleWith([caraId]).tables.messages.insert({ text: "see you" });
  await ben.tables.tasks.insert({ title: "water" });
  await ann.remove("ben");
  mesh.heal(mesh.device("ben"), keeper);
  mesh.device("ben").node.redial();
  const problems = async () => (await ann.store.status()).problems ?? [];
  await mesh.until(async () => expect(missedIn(await problems())).toMatchObject([{ data: { count: 2 } }]));
  await cara.synced();
  const messages = async () =>
    (await cara.circleWith([benId]).tables.messages.list()).map(({ text }) => text);
  return { ann, problems, messages };
}

it("takes the key of a first message from a removed writer, so that the kept message opens", async () => {
  await using world = scene();
  const { ann, problems, messages } = await firstMessage(world, "writer");
  expect(await messages()).toEqual([]);
  expect(await ann.keepWrites("ben")).toBe(2);
  expect(codesOf(await problems())).not.toContain("writes-unreadable");
  await world.mesh.until(async () => expect(await messages()).toEqual(["see you"]));
});

it("takes no note of a circle from a removed admin, and does not count the message as kept", async () => {
  await using world = scene();
  const { ann, problems, messages } = await firstMessage(world, "admin");
  expect(await ann.keepWrites("ben")).toBe(1);
  expect(await ann.tables.tasks.list()).toMatchObject([{ title: "water" }]);
  const warning = (await problems()).find(({ code }) => code === "writes-unreadable");
  expect(warning).toMatchObject({ data: { member: "ben", count: 1 }, advice: [{ kind: "readmit" }] });

  await ann.readmit(warning!.advice[0]!.subject!);
  await world.mesh.until(async () => expect(await messages()).toEqual(["see you"]), 120_000);
});

it("leaves the account and all teams as they are if one team refuses the removal of a device", async () => {
  await using world = scene();
  const { mesh, keeper } = world;
  const laptop = await world.start("laptop");
  await laptop.found("club");
  await laptop.found("flat");
  const phrase = await laptop.savePhrase();
  const phone = await world.start("phone");
  await phone.recover({ phrase });
  const team = (await phone.resume({ store: "flat" }))!;
  await mesh.pass(3_000);
  // The row reaches the laptop, but only the phone has its file.
  await keeper.stop();
  await team.tables.costs.insert({ amount: 1, scan: await team.upload(new Blob(["%PDF"])) });
  await mesh.pass(3_000);
  await mesh.device("phone").stop();
  keeper.start();
  const devices = async () => [
    (await laptop.status()).devices.length,
    ...["club", "flat"].flatMap((name) => laptop.people(name)),
  ];

  expect(await refusalOf(laptop.account.removeDevice("phone"))).toBe("only-there: retry,force");
  expect(await devices()).toEqual([2, "laptop,phone", "laptop,phone"]);
  await laptop.account.removeDevice("phone", { force: true });
  expect(await devices()).toEqual([1, "laptop", "laptop"]);
});

it("says that a removal ends a link for a group, to its caller and to the other admins", async () => {
  await using world = scene();
  const ann = await world.start("ann");
  const team = await ann.found("flat");
  await ann.savePhrase();
  const cara = await (await world.start("cara")).join(await team.invite({ role: "admin" }));
  await (await world.start("ben")).join(await team.invite());
  await cara.invite({ uses: 20 });
  const endings = async ({ status }: typeof team) =>
    (await status.ready()).problems.filter(({ code }) => code === "group-link-ended");

  const data = { member: "ben", cause: "removal" };
  expect(await team.remove("ben", { dryRun: true })).toMatchObject([{ code: "would-end-link", data }]);
  await team.remove("ben");
  for (const admin of [team, cara])
    await world.mesh.until(async () => expect(await endings(admin)).toMatchObject([{ data }]));
  // The warning ends for the caller too, although somebody else makes the new link.
  await cara.invite({ uses: 20 });
  for (const admin of [team, cara])
    await world.mesh.until(async () => expect(await endings(admin)).toEqual([]));
});

it("says that the removal of an own device ends a link for a group", async () => {
  await using world = scene();
  const laptop = await world.start("laptop");
  const team = await laptop.found("flat");
  await (await world.start("phone")).recover({ phrase: await laptop.savePhrase() });
  await team.invite({ uses: 20 });
  expect(codesOf(await laptop.account.removeDevice("phone", { dryRun: true }))).toEqual(["would-end-link"]);
  expect(codesOf(await laptop.account.removeDevice("phone"))).toEqual(["group-link-ended"]);
});

it("still shows a request to return after the keeper and the admin have restarted", async () => {
  await using world = scene();
  const { mesh, keeper } = world;
  const team = await (await world.start("ann")).found("flat");
  const ben = await world.start("ben");
  await (await ben.join(await team.invite())).close();
  await team.remove("ben");
  const link = await team.invite({ uses: 5 });
  await team.close();
  await mesh.device("ann").stop();
  await mesh.pass(3_000);
  expect(await refusalOf(ben.join(link))).toBe("awaiting-admin: ask-readmission");
  await mesh.device("ben").stop();
  await keeper.stop();
  keeper.start();

  const findings = async () => (await mesh.device("ann").client.node.getStatus({})).warnings.join();
  await mesh.node("ann");
  await mesh.until(async () => expect(await findings()).toContain("asks to come back"));
  await keeper.stop();
  await mesh.device("ann").stop();
  await mesh.node("ann");
  await mesh.until(async () => expect(await findings()).toContain("asks to come back"));
});
