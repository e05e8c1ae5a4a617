/** Advice about people names only steps that work for the user who sees it. */
import { expect, it } from "vitest";
import { failureOf } from "../../../../../test/harness/failure-of.ts";
import { problemOf } from "../../src/index.ts";
import { codesOf, refusalOf, scene } from "./account-scene.ts";

/** Ann has created the team, in which Ben is an admin. She has lost her phrase, and has made a new one. */
async function afterLostPhrase(world: ReturnType<typeof scene>) {
  const ann = await world.start("ann");
  const ben = await world.start("ben");
  const hers = await ann.found("flat");
  const earlier = await ann.savePhrase();
  const his = await ben.join(await hers.invite({ role: "admin" }));
  await ben.savePhrase();
  await ann.account.newPhrase();
  return { ann, hers, his, earlier, phrase: await ann.savePhrase() };
}

it("tells a founder who has lost the phrase to add an owner, on any device and with any secret", async () => {
  await using world = scene();
  const { hers, earlier, phrase } = await afterLostPhrase(world);
  await (await world.start("tablet")).recover({ phrase });
  for (const name of ["ann", "tablet"])
    for (const choices of [{}, { phrase }]) {
      const { store } = world.mesh.device(name).client;
      const handOver = store.handOver({ store: "flat", member: "ben", ...choices });
      expect(await refusalOf(handOver)).toBe("outranked: give-earlier-phrase,add-owner,copy-store");
    }
  await hers.setRole("ben", "owner");
  await hers.handOver("ben", { phrase: earlier });
});

it("advises nobody to remove a founder's lost phrase", async () => {
  await using world = scene();
  const { hers, his } = await afterLostPhrase(world);
  await hers.setRole("ben", "owner");
  expect(await hers.leave()).toMatchObject([{ code: "keys-remain", advice: [] }]);
  await world.mesh.pass(3_000);
  expect((await his.store.status()).warnings).toEqual([]);
  expect(await refusalOf(his.remove("ann"))).toBe("permission-denied: copy-store");
});

it("lets a device that is older than the new phrase use its own rank, even if the phrase is given", async () => {
  await using world = scene();
  const ann = await world.start("ann");
  const team = await ann.found("flat");
  await ann.savePhrase();
  await (await world.start("ben")).join(await team.invite());
  await team.setRole("ben", "owner");
  await ann.account.newPhrase();
  await team.remove("ben", { phrase: await ann.savePhrase() });
  expect(ann.people("flat")).toEqual(["ann"]);
});

it("sends a junior admin, and a member who has left, to the admin who outranks that member", async () => {
  await using world = scene();
  const team = await (await world.start("ann")).found("flat");
  const ben = await world.start("ben");
  const his = await ben.join(await team.invite({ role: "admin" }));
  await ben.savePhrase();
  const hers = await (await world.start("cara")).join(await team.invite({ role: "admin" }));
  const askAnn = [{ kind: "ask-admin", subject: "ann" }];
  expect(problemOf(await failureOf(hers.remove("ben"))).advice).toMatchObject(askAnn);
  expect(await his.leave({ withoutPhrase: true })).toMatchObject([{ code: "keys-remain", advice: askAnn }]);
  await world.mesh.pass(3_000);
  expect(codesOf((await hers.store.status()).problems)).not.toContain("member-without-device");
  expect(codesOf((await team.store.status()).problems)).toContain("member-without-device");
});

it("does not count a lost phrase as a second key of the only admin", async () => {
  await using world = scene();
  const ann = await world.start("ann");
  const team = await ann.found("flat");
  await ann.savePhrase();
  await (await world.start("ben")).join(await team.invite());
  await ann.account.newPhrase();
  expect(codesOf((await team.store.status()).problems)).toContain("only-admin");
});

it("advises destroying a team that a thief has created, and tells it from one of the same name", async () => {
  await using world = scene();
  const laptop = await world.start("laptop");
  const phone = await world.start("phone");
  const real = await laptop.found("flat");
  const phrase = await laptop.savePhrase();
  await phone.recover({ phrase });
  await world.mesh.pass(1_000);
  const since = Math.floor(world.mesh.clock.now());
  await world.mesh.pass(1_000);
  const thief = world.mesh.device("phone");
  await thief.client.node.createTeam({ name: "decoy", keeper: world.keeper.token() });
  // The API refuses a name that is taken, but a thief's program need not.
  await thief.node.open("decoy").submitSystem({ oneofKind: "setName", setName: { name: "flat" } });
  await world.mesh.pass(3_000);
  const tablet = await world.start("tablet");
  await tablet.recover({ phrase });
  expect((await tablet.status()).teams).toHaveLength(2);
  await tablet.account.removeDevice("phone", { since, phrase, force: true });
  const { problems } = await tablet.account.status.ready();
  const [step] = problems.find(({ code }) => code === "team-doubtful")!.advice;
  expect(step!.kind).toBe("destroy");
  await world.mesh.device("tablet").client.node.destroyTeam({ team: step!.subject! });
  expect((await tablet.status()).teams).toHaveLength(1);
  expect(await real.store.people()).toHaveLength(1);
});
