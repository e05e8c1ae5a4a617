/** What the user of a page or a native app reads. */
import { expect, it } from "vitest";
import { failureOf } from "../../../../../test/harness/failure-of.ts";
import { problemOf } from "../../src/index.ts";
import { scene } from "./account-scene.ts";

const PAGE = { isPage: true };

it("says to check the connection while the keeper is down, and a failed join does not hinder a sign-in", async () => {
  await using world = scene();
  const ann = await world.start("ann", PAGE);
  const ben = await world.start("ben", PAGE);
  const team = await ann.found("flat");
  const phrase = await ann.savePhrase();
  const invite = await team.invite();
  const link = await ann.account.link();
  await team.close();
  await world.mesh.device("ann").stop();
  await world.keeper.stop();
  for (const act of [
    () => ben.join(invite),
    () => ben.found("own"),
    () => ben.recover({ phrase }),
    () => ben.joinAccount(link),
  ]) {
    const error = await failureOf(act());
    const { text, detail, advice } = problemOf(error);
    expect.soft(text).toMatch(/^[a-z, ]*keeper[a-z ]*: check the connection, and try again$/);
    expect.soft([error.code, error.message, advice[0]?.kind]).toEqual(["unavailable", text, "retry"]);
    expect.soft(detail).toContain("the peer is unreachable");
  }
  world.keeper.start();
  expect(await ben.recover({ phrase })).toEqual([]);
  const { devices } = await (await ben.node.account()).status();
  expect(devices.map(({ addedMs }) => typeof addedMs)).toEqual(["number", "number"]);
});

it.each(["writer", "reader"] as const)(
  "names a file that is too large, to its author and to a %s",
  async (role) => {
    await using world = scene();
    const ann = await world.start("ann", PAGE);
    const ben = await world.start("ben", PAGE);
    const team = await ann.create({ name: "flat", token: world.keeper.token({ quotaBytes: 2 ** 21 }) });
    const invite = await team.invite({ role });
    const scan = await team.upload(new Blob([new Uint8Array(2 ** 21)]), { name: "film.mov" });
    await team.tables.costs.insert({ amount: 1, scan });
    const [{ id } = { id: "" }] = await team.tables.costs.list();
    const problem = {
      code: "file-too-large",
      data: { file: "film.mov", sizeBytes: scan.size, table: "costs", row: id },
      text: expect.stringMatching(/^the file "film.mov" \(2.0 MiB\) is too large for the space/),
    };
    await world.mesh.until(async () =>
      expect((await team.store.status()).problems).toMatchObject([{ code: problem.code }]),
    );
    expect(await team.status.ready()).toMatchObject({ problems: [problem], warnings: [problem.text] });
    await team.close();
    await world.mesh.device("ann").stop();
    const bens = await ben.join(invite);
    const error = await failureOf((await bens.tables.costs.get(id))!.scan!.blob());
    expect([error.code, problemOf(error)]).toMatchObject(["unavailable", problem]);
    await bens.close();
  },
);
