/** What the removal of a device from an account tells its user. */
import { expect, it } from "vitest";
import { failureOf } from "../../../../../test/harness/failure-of.ts";
import { failToEnterTeams } from "../../../../../test/harness/nodes/mishaps.ts";
import { problemOf } from "../../src/index.ts";
import { codesOf, scene } from "./account-scene.ts";

it("says what it has done, and keeps every failure and warning, if some teams fail", async () => {
  await using world = scene();
  const laptop = await world.start("laptop");
  const next = await world.start("next");
  await laptop.found("club");
  await laptop.found("flat");
  await laptop.savePhrase();
  await laptop.account.newPhrase();
  const phrase = await laptop.savePhrase();
  await laptop.found("choir");
  await world.mesh.pass(3_000);
  await world.mesh.device("laptop").stop();
  await next.recover({ phrase });
  await world.mesh.pass(3_000);
  await world.keeper.stop();

  const problem = problemOf(await failureOf(next.account.removeDevice("laptop", { phrase, force: true })));
  expect(problem.code).toBe("outranked");
  expect(problem.text).toMatch(/^the device is out of the account and "choir", but stays listed/);
  expect(codesOf(problem.warnings)).toEqual(expect.arrayContaining(["outranked", "keeper-unreachable"]));
  for (const words of ['"club"', '"flat"', ...problem.warnings!.map(({ text }) => text)])
    expect(problem.text).toContain(words);
});

it("keeps the devices that the removed one has linked, until a time says that it was stolen", async () => {
  await using world = scene();
  const laptop = await world.start("laptop");
  await laptop.found("flat");
  const phrase = await laptop.savePhrase();
  const phone = await world.start("phone");
  await phone.joinAccount(await laptop.account.link());
  const desk = await world.start("desk");
  await desk.recover({ phrase });
  await world.mesh.pass(3_000);
  const devices = async () => [
    (await desk.status()).devices.map(({ name }) => name).sort(),
    desk.people("flat"),
  ];

  expect(await desk.account.removeDevice("laptop", { phrase, dryRun: true })).toEqual([]);
  expect(await desk.account.removeDevice("laptop", { phrase })).toEqual([]);
  await world.mesh.pass(3_000);
  expect(await devices()).toEqual([["desk", "phone"], ["desk,phone"]]);
  expect(await phone.teamNames()).toEqual(["flat: member"]);

  await desk.account.removeDevice("laptop", { phrase, since: world.mesh.clock.now() });
  expect(await devices()).toEqual([["desk"], ["desk"]]);
});

it("says that the account has lost the device if it fails before the first team", async () => {
  await using world = scene();
  const desk = await world.start("desk");
  await desk.found("flat");
  const phrase = await desk.savePhrase();
  await (await world.start("laptop")).recover({ phrase });
  await world.mesh.pass(3_000);
  failToEnterTeams(new Error("no space"));
  const remove = () => desk.account.removeDevice("laptop", { phrase });
  await expect(remove()).rejects.toThrow(/^the device is out of the account, .* repeat this; no space/);
  await remove();
  expect(desk.people("flat")).toEqual(["desk"]);
});

it("warns once of a phrase that goes with the device, and gives the ids that keep it", async () => {
  await using world = scene();
  const desk = await world.start("desk");
  const laptop = await world.start("laptop");
  await desk.found("flat");
  const phrase = await desk.savePhrase();
  await laptop.recover({ phrase });
  await laptop.account.newPhrase();
  await laptop.savePhrase();
  await world.mesh.pass(3_000);
  const dryRun = (keep: string[]) => desk.account.removeDevice("laptop", { phrase, keep, dryRun: true });

  const warnings = await dryRun([]);
  expect(codesOf(warnings)).toEqual(["removes-phrase"]);
  expect(warnings[0]!.text).toMatch(/\w{8} in the account, \w{8} in "flat"/);
  expect(await dryRun(warnings[0]!.text.match(/\b[0-9a-f]{8}\b/g)!)).toEqual([]);
  expect(await desk.account.removeDevice("laptop", { phrase })).toContainEqual(
    expect.objectContaining({ code: "removes-phrase", text: expect.not.stringContaining("keep it") }),
  );
});
