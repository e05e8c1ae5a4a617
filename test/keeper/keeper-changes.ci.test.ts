/** Apps on simulated nodes, whose keeper is replaced or loses its teams. */
import { toHex } from "../../packages/model/src/index.ts";
import { expect, it, vi } from "vitest";
import { Mesh } from "../harness/nodes/mesh.ts";
import { problemOf, type Problem } from "../../packages/sdk/app/src/index.ts";
import { appOn, MESH_OPTIONS, savePhrase, titlesOf } from "../../packages/sdk/app/test/mesh-app.ts";

const DAY_MS = 86_400_000;
const SLOW_MS = 600_000;
const brief = ({ code, data, advice }: Problem) => [code, data, advice.map(({ kind }) => kind).join()];
const refusalOf = (call: Promise<unknown>) =>
  call.then(
    () => undefined,
    (error) => brief(problemOf(error)),
  );
const notMoved = (advice: string) => ["members-not-moved", { members: "ben" }, advice];

/** Ben has a saved account, and is away. He and Ann meet only on keepers. */
async function scene(mesh: Mesh) {
  mesh.keeper().start();
  mesh.keeper("next").start();
  const ann = await appOn(mesh, "ann");
  const ben = await appOn(mesh, "ben");
  mesh.cut(mesh.device("ann"), mesh.device("ben"));
  const team = await ann.create({ name: "flat", token: mesh.keeper().token() });
  const his = await ben.join(await team.invite({ role: "writer" }), { name: "ben" });
  await his.tables.tasks.insert({ title: "sail" });
  await his.confirmed();
  const phrase = await savePhrase(ben);
  await team.synced();
  await his.close();
  await mesh.device("ben").stop();
  const recover = async (keeper: string) => {
    await mesh.until(async () => (await mesh.device("ben").client.node.getAccount({})).saved, SLOW_MS);
    await mesh.device("ben").stop();
    const app = await appOn(mesh, "tablet");
    expect(await app.recover({ phrase, keeper: mesh.keeper(keeper).address() })).toEqual([]);
    return await titlesOf((await app.resume())!);
  };
  return { ann, team, store: team.store, phrase, recover, old: toHex(mesh.keeper().self) };
}

it("removes a keeper only when each member knows the next one", async () => {
  await using mesh = new Mesh(MESH_OPTIONS);
  const { store, old, recover } = await scene(mesh);
  expect(await refusalOf(store.removeKeeper(old))).toEqual(notMoved("add-keeper,force"));
  await store.addKeeper({ token: mesh.keeper("next").token() });
  expect((await store.removeKeeper(old, { dryRun: true })).map(brief)).toEqual([notMoved("retry,force")]);
  expect(await refusalOf(store.removeKeeper(old))).toEqual(notMoved("retry,force"));
  await mesh.node("ben");
  await mesh.pass(5_000);
  expect(await store.removeKeeper(old, { dryRun: true })).toEqual([]);
  await store.removeKeeper(old);
  await mesh.keeper().stop();
  expect(await recover("next")).toEqual(["sail"]);
});

it.each(["page", "phrase"])(
  "leaves a dead keeper by force, and a member follows with a link and a %s",
  async (way) => {
    await using mesh = new Mesh(MESH_OPTIONS);
    const { store, old, phrase, recover } = await scene(mesh);
    await mesh.keeper().stop();
    await store.addKeeper({ token: mesh.keeper("next").token() });
    expect(await refusalOf(store.removeKeeper(old))).toEqual(notMoved("retry,force"));
    await store.removeKeeper(old, { force: true });
    expect((await store.status()).problems!.map(brief)).toContainEqual(notMoved("make-link"));
    const link = await store.link();
    if (way !== "phrase") {
      await (await (await appOn(mesh, "ben")).join(link)).close();
      await mesh.pass(60_000);
      return expect(await recover("next")).toEqual(["sail"]);
    }
    const app = await appOn(mesh, "tablet");
    const keeper = mesh.keeper("next").address();
    expect(await refusalOf(app.recover({ phrase, keeper }))).toEqual([
      "account-not-found",
      {},
      "join-team,save-account",
    ]);
    expect(await titlesOf(await app.join(link, { phrase }))).toEqual(["sail"]);
    await app.account.save({ phrase });
    await mesh.until(async () => (await mesh.device("tablet").client.node.getAccount({})).saved);
  },
);

it("brings teams and accounts back to a restored keeper with keeperToken", async () => {
  await using mesh = new Mesh(MESH_OPTIONS);
  const { ann, team, recover } = await scene(mesh);
  await (await ann.create({ name: "work", token: mesh.keeper().token() })).close();
  await savePhrase(ann);
  await team.close();
  await Promise.all([mesh.device("ann").stop(), mesh.keeper().stop()]);
  await mesh.keeper().site.loseAll();
  mesh.skip(2 * DAY_MS);
  mesh.keeper().start();
  const keeperToken = vi
    .fn<() => Promise<string>>(async () => mesh.keeper().token())
    .mockRejectedValueOnce(new Error("offline"))
    .mockResolvedValueOnce(mesh.keeper("next").token());
  await (await appOn(mesh, "ben", { keeperToken })).resume();
  const app = await appOn(mesh, "ann", { keeperToken });
  const work = (await app.resume({ store: "work" }))!;
  await mesh.pass(5_000);
  const { warnings, saved } = await work.store.operations.getAccount();
  expect([
    saved,
    ...warnings.map(brief).sort((a, b) => JSON.stringify(a).localeCompare(JSON.stringify(b))),
  ]).toEqual([
    false,
    ["account-not-kept", {}, "keep-account"],
    ["team-not-kept", { team: "flat" }, "add-keeper,make-link"],
    ["team-not-kept", { team: "work" }, "add-keeper,make-link"],
  ]);
  const { client } = mesh.device("ann");
  await mesh.until(
    async () => expect(await client.node.getAccount({})).toMatchObject({ saved: true, warnings: [] }),
    SLOW_MS,
  );
  for (const store of ["flat", "work"])
    expect((await client.store.listKeepers({ store })).keepers).toHaveLength(1);
  await work.close();
  await mesh.device("ann").stop();
  expect(await recover("keeper")).toEqual(["sail"]);
  expect(keeperToken).toHaveBeenCalledTimes(4);
});
