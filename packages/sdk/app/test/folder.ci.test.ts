/** Apps that get a folder, not a device. */
import { execFile, fork } from "node:child_process";
import { once } from "node:events";
import { symlinkSync } from "node:fs";
import { join, relative } from "node:path";
import { promisify } from "node:util";
import { openRuntime } from "@lattice/runtime";
import { keeperToken, openKeeper } from "@lattice/runtime/keeper";
import { expect, it, onTestFinished } from "vitest";
import { z } from "zod";
import { temporaryDirectory } from "../../../../test/harness/temporary-directory.ts";
import { until } from "../../../../test/harness/until.ts";
import { defineApp, table } from "../src/index.ts";

const newApp = () => defineApp({ tables: { tasks: table({ title: z.string() }) }, account: {} });

it("uses the account while a team is open, and lets the program end", async ({ signal }) => {
  const words = ["--conditions=@lattice/source", join(import.meta.dirname, "folder.program.ts")];
  const { stdout } = await promisify(execFile)(process.execPath, words, {
    cwd: temporaryDirectory(),
    signal,
  });
  expect(stdout).toBe("flat,work");
});

it("opens a team that a node has made for tables, and the node finds the rows of an app's team", async () => {
  const folder = temporaryDirectory();
  await using daemon = await openRuntime({ dataDirectory: folder, listen: [{ host: "127.0.0.1" }] });
  await daemon.client.node.createTeam({ name: "flat", type: "core:rows" });
  const app = newApp().on({ folder });
  for (const team of [(await app.resume())!, await app.create("work")]) {
    await team.tables.tasks.insert({ title: "a" });
    const { message } = await daemon.client.dynamic.call({ store: team.id, method: "Tables" });
    expect(Buffer.from(message).includes("tasks")).toBe(true);
    expect((await team.store.client.tables({})).tables).toMatchObject([{ name: "tasks" }]);
    expect(team.tablesStore.name).toBe("app-tables");
    await team.close();
  }
});

it("shares one node among all apps and spellings of a folder, until the last team closes", async () => {
  const root = temporaryDirectory();
  symlinkSync(root, join(root, "link"));
  const folder = join(root, "new/data");
  const spellings = [`${folder}/`, relative(".", folder), join(root, "link/new/data")];
  const teams = await Promise.all(
    spellings.map((folder, at) => newApp().on({ folder }).create(`team ${at}`)),
  );
  const last = teams.pop()!;
  for (const team of teams) await team.close();
  await last.tables.tasks.insert({ title: "a" });
  const [, again] = await Promise.all([last.close(), newApp().resume({ folder, store: last.id })]);
  expect(await again!.tables.tasks.list()).toMatchObject([{ title: "a" }]);
  const first = await newApp().resume({ folder });
  await Promise.all([first!.close(), again!.close()]);
  await using alone = await openRuntime({ dataDirectory: folder });
  expect((await (await alone.node.account()).status()).teams).toHaveLength(3);
});

it("uses the node that runs in its folder, and goes on when that one stops", async () => {
  const folder = temporaryDirectory();
  await using runtime = await openRuntime({ dataDirectory: folder });
  const app = newApp().on({ folder });
  expect(await app.resume()).toBeUndefined();
  const team = await app.create("flat");
  onTestFinished(() => team.close());
  await team.tables.tasks.insert({ title: "a" });
  await runtime.close();
  await team.tables.tasks.insert({ title: "b" });
  expect(await team.tables.tasks.list()).toHaveLength(2);
});

it.each(["with", "without"])("first runs at the same time get one team, %s an account", async (account) => {
  const folder = join(temporaryDirectory(), "data");
  const program = join(import.meta.dirname, "first-run.program.ts");
  const runs = [0, 1, 2].map(() =>
    fork(program, [folder, account], { execArgv: ["--conditions=@lattice/source"] }),
  );
  onTestFinished(() => runs.forEach((run) => run.kill()));
  const exits = runs.map(async (run) => (await once(run, "exit"))[0] as unknown);
  await Promise.all(runs.map((run) => once(run, "message")));
  for (const run of runs) run.disconnect();
  expect(await Promise.all(exits)).toEqual([0, 0, 0]);
  const app = defineApp({ tables: { tasks: table({ title: z.string() }) } });
  const team = (await app.resume({ folder }))!;
  onTestFinished(() => team.close());
  expect(await team.tables.tasks.list()).toHaveLength(3);
});

it("links, signs out, recovers, removes and deletes while a team is open", async () => {
  const dataDirectory = temporaryDirectory();
  const keeper = await openKeeper({
    dataDirectory,
    listen: [{ host: "127.0.0.1", port: 0 }],
    browsers: false,
  });
  onTestFinished(() => keeper.close());
  const onNew = () => newApp().on({ folder: temporaryDirectory() });
  const laptop = onNew();
  const phone = onNew();
  const team = await laptop.create({ name: "flat", token: keeperToken({ dataDirectory, account: "app" }) });
  const phrase = (await laptop.account.showPhrase())!;
  await laptop.account.confirmPhrase(phrase);
  await phone.joinAccount(await laptop.account.link(), { name: "phone" });
  await laptop.account.removeDevice("phone", { phrase, force: true });
  await until(async () => expect(await laptop.account.isSaved.ready()).toBe(true));
  await laptop.account.signOut();
  await expect(team.store.status()).rejects.toMatchObject({ code: "closed" });
  await laptop.recover({ phrase, keeper: keeper.addresses[0] });
  expect(await laptop.resume()).toMatchObject({ name: "flat" });
  await laptop.account.delete({ phrase });
  expect(await laptop.resume()).toBeUndefined();
});
