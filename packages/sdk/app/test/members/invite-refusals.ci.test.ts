/** An invite needs the team's keeper, and its refusal says truly what is wrong with that keeper. */
import { expect, it } from "vitest";
import { refusalOf, scene } from "./account-scene.ts";

it("calls a keeper unreachable only while it is down, and not when it has lost the team", async () => {
  await using world = scene({ hasKeeperDirectories: true });
  await (await world.start("other")).found("older team");
  await world.keeper.stop();
  const restore = await world.keeper.site.backUp({ keepsBars: false });
  world.keeper.start();
  const ann = await world.start("ann");
  const ben = await world.start("ben");
  const invite = await (await ann.found("flat")).invite({ role: "admin" });
  const team = await ben.join(invite);
  // Only Ann has the token with which a device gives the team to the keeper again.
  await world.mesh.device("ann").stop();
  await world.keeper.stop();
  expect(await refusalOf(team.invite())).toBe("keeper-unreachable: retry");

  await restore();
  world.keeper.start();
  await world.mesh.pass(120_000);
  expect(await refusalOf(team.invite())).toMatch(/^team-not-kept: add-keeper/);
});
