/** A user has replaced a lost phrase, loses the device too, and then finds the earlier phrase. */
import { toHex } from "@lattice/model";
import { expect, it } from "vitest";
import { failureOf } from "../../../../../test/harness/failure-of.ts";
import { problemOf } from "../../src/index.ts";
import { refusalOf, scene } from "./account-scene.ts";

async function afterLoss(world: ReturnType<typeof scene>) {
  const laptop = await world.start("laptop");
  const next = await world.start("next");
  await laptop.found("flat");
  const earlier = await laptop.savePhrase();
  await laptop.account.newPhrase();
  const present = await laptop.savePhrase();
  await world.mesh.pass(3_000);
  await world.mesh.device("laptop").stop();
  await next.recover({ phrase: present });
  return { next, earlier, present };
}

async function expectRecovery(world: ReturnType<typeof scene>, phrase: string): Promise<void> {
  await world.mesh.pass(3_000);
  await world.mesh.device("next").stop();
  const last = await world.start("last");
  await last.recover({ phrase });
  expect(last.people("flat")).toEqual(["last,next"]);
}

it("leads to the earlier phrase, which finishes the removal from the account", async () => {
  await using world = scene();
  const { next, earlier, present } = await afterLoss(world);
  const remove = (phrase: string) => next.account.removeDevice("laptop", { phrase, force: true });
  const refusal = async (phrase: string) => problemOf(await failureOf(remove(phrase))).text;
  expect(await refusal(earlier)).toContain("give the present one");
  expect(await refusal(present)).toContain("run this again with your earlier phrase");
  expect((await next.status()).warnings).toEqual([expect.stringContaining("with your earlier phrase")]);
  const { problems } = await next.account.status.ready();
  expect(await refusalOf(remove(present))).toBe("outranked: give-earlier-phrase,copy-store");
  // The starter repeats the removal for the device that the advice names.
  await next.account.removeDevice(problems[0]!.advice[0]!.subject!, { phrase: earlier, force: true });
  expect(await next.status()).toMatchObject({ saved: true, warnings: [] });
  await expectRecovery(world, present);
});

it("does not add the phrase again in a dry run that hears of its removal", async () => {
  await using world = scene();
  const laptop = await world.start("laptop");
  const phone = await world.start("phone");
  const tablet = await world.start("tablet");
  const calls = world.mesh.device("laptop").client;
  await calls.node.createTeam({ name: "flat" });
  await laptop.savePhrase();
  await laptop.account.newPhrase();
  await laptop.savePhrase();
  for (const each of [phone, tablet]) await each.joinAccount(await laptop.account.link());
  const phrasesOn = ({ node }: typeof laptop) => node.open("flat").system.recoveryKeysOf(node.self);

  // The team has no keeper, so the phone syncs it only during the dry run.
  world.mesh.cut(phone.node, laptop.node, tablet.node);
  await calls.store.revokeDevice({ store: "flat", device: toHex(phrasesOn(laptop)[1]!), force: true });
  await world.mesh.pass(120_000);
  world.mesh.heal(phone.node, laptop.node, tablet.node);
  expect([laptop, phone].map((each) => phrasesOn(each).length)).toEqual([1, 2]);
  await phone.account.removeDevice("tablet", { dryRun: true });
  expect(phrasesOn(phone)).toEqual(phrasesOn(laptop).slice(0, 1));
});
