/** What the user of a page or a native app reads. */
import { expect, it } from "vitest";
import { failureOf } from "../../../../../test/harness/failure-of.ts";
import { problemOf } from "../../src/index.ts";
import { codesOf, scene, untilReported } from "./account-scene.ts";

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

it("names a file that is too large, to its author and to a reader", async () => {
  await using world = scene();
  const ann = await world.start("ann", PAGE);
  const ben = await world.start("ben", PAGE);
  const team = await ann.create({ name: "flat", token: world.keeper.token({ quotaBytes: 2 ** 21 }) });
  const invite = await team.invite({ role: "reader" });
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
});

it("sends nobody to another device for a file that their own has", async () => {
  await using world = scene();
  const ann = await world.start("ann", PAGE);
  const ben = await world.start("ben");
  const team = await ann.create({ name: "flat", token: world.keeper.token({ quotaBytes: 2 ** 21 }) });
  const bens = await ben.join(await team.invite());
  const add = async ({ upload, tables }: typeof team, size: number) =>
    await tables.costs.insert({ amount: 1, scan: await upload(new Blob([new Uint8Array(size)])) });
  // Ann lacks a file that the keeper has, and the keeper lacks one that both members have.
  await add(bens, 2 ** 19);
  await bens.confirmed();
  const id = await add(team, 2 ** 21);
  await world.mesh.until(async () => void (await (await bens.tables.costs.get(id))!.scan!.blob()));
  await world.mesh.until(async () => {
    const { unconfirmedFileCount, problems } = await team.store.status();
    expect([unconfirmedFileCount, codesOf(problems)]).toEqual([
      0,
      expect.arrayContaining(["file-too-large"]),
    ]);
  });
  expect(codesOf((await ann.account.status.ready()).problems)).not.toContain("files-not-kept");

  // Ben's second file stays on his device alone.
  await add(bens, 2 ** 21 + 2 ** 19);
  await untilReported(world, async () =>
    expect((await ann.account.status.ready()).problems).toContainEqual(
      expect.objectContaining({ code: "files-not-kept", data: { team: "flat", count: 1 } }),
    ),
  );
  await Promise.all([team.close(), bens.close()]);
});

it("names the cause if files of others hinder a sign-out", async () => {
  await using world = scene();
  const ann = await world.start("ann", PAGE);
  const ben = await world.start("ben", PAGE);
  const team = await ann.create({ name: "flat", token: world.keeper.token({ quotaBytes: 2 ** 21 }) });
  const bens = await ben.join(await team.invite());
  const phrase = await ben.savePhrase();
  await team.tables.costs.insert({ amount: 1, scan: await team.upload(new Blob([new Uint8Array(2 ** 21)])) });
  await world.mesh.until(async () => expect(await bens.tables.costs.list()).toHaveLength(1));
  await team.close();
  await world.mesh.device("ann").stop();
  expect(problemOf(await failureOf(ben.account.signOut({ phrase })))).toMatchObject({
    code: "team-not-kept",
    data: { team: "flat", cause: "files-not-kept" },
  });
  await bens.close();
});

it("reports whether the account is online, so that an app knows if its list of teams may be outdated", async () => {
  await using world = scene();
  const ann = await world.start("ann", PAGE);
  await (await ann.found("flat")).close();
  const shows = (isOnline: boolean) =>
    untilReported(world, async () => expect(await ann.account.status.ready()).toMatchObject({ isOnline }));
  await shows(true);
  await world.keeper.stop();
  await shows(false);
});
