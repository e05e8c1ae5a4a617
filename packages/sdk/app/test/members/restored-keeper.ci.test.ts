/** An app's `confirmed` does not rely on what a keeper has said before its restore. */
import { expect, it } from "vitest";
import { scene } from "./account-scene.ts";

it("dials a keeper that has come back unnoticed, and gives it the lost row", async () => {
  await using world = scene({ hasKeeperDirectories: true });
  const { mesh, keeper } = world;
  const laptop = await world.start("laptop");
  const team = await laptop.found("flat");
  const phrase = await laptop.savePhrase();
  await laptop.status();
  await keeper.stop();
  const restore = await keeper.site.backUp({ keepsBars: false });
  keeper.start();
  const id = await team.tables.costs.insert({ amount: 900 });
  await team.confirmed();
  await keeper.stop();
  await mesh.pass(90_000);
  await restore();
  keeper.start();

  await team.confirmed();
  mesh.cut(mesh.device("laptop"), keeper);
  await mesh.device("laptop").stop();
  const next = await world.start("next");
  await next.recover({ phrase });
  expect(await (await next.resume())!.tables.costs.get(id)).toMatchObject({ amount: 900 });
});
