/** A keeper's backups: their generations, and what a restore must not bring back. */
import { cpSync, globSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { toHex } from "@lattice/model";
import { expect, it } from "vitest";
import { contentOf, join as joinTeam, put } from "../../../test/harness/nodes/client-steps.ts";
import { Mesh } from "../../../test/harness/nodes/mesh.ts";
import { putFile } from "../../../test/harness/nodes/steps.ts";
import { findDamage, findMissing } from "../src/index.ts";
import { DAY_MS } from "./kept-team.ts";
import { founded, namesOn, onKeeper, recovered, started, TEAM, withPhrase } from "./scene.ts";

async function withBackups(mesh: Mesh) {
  const scene = await founded(mesh);
  const backupDirectory = mesh.directoryOf("backup");
  await mesh.keeper().stop();
  const keeper = mesh.keeper().start({ backupDirectory });
  await onKeeper(scene.ann);
  return { ...scene, keeper, backupDirectory };
}

async function restore(mesh: Mesh, generation: string, options: { backupDirectory?: string } = {}) {
  const { directory } = mesh.keeper();
  await mesh.keeper().stop();
  rmSync(directory, { recursive: true });
  cpSync(generation, directory, { recursive: true });
  return mesh.keeper().start(options);
}

it("a backup ends no session, and has the writes that were confirmed before it", async () => {
  await using mesh = new Mesh({ hasKeeperDirectories: true });
  const { ann, keeper } = await withBackups(mesh);
  const { token } = await ann.client.store.invite(TEAM);
  await put(ann, "before");
  await onKeeper(ann);
  const { openedCount } = keeper.figures();
  const { generation, problems } = await keeper.backUp();
  await put(ann, "after");
  await onKeeper(ann);
  expect([problems, keeper.figures().openedCount]).toEqual([[], openedCount]);
  await ann.stop();
  await restore(mesh, generation!);
  const ben = await started(mesh, "ben");
  await joinTeam(ben, token);
  await mesh.until(async () => expect(await contentOf(ben)).toEqual({ before: "v" }));
});

it("the backups of a restored keeper keep the writes that only a journal has, and a suspension", async () => {
  await using mesh = new Mesh({ hasKeeperDirectories: true });
  const { ann, keeper } = await withBackups(mesh);
  const { token } = await ann.client.store.invite(TEAM);
  await put(ann, "before");
  await onKeeper(ann);
  const { generation } = await keeper.backUp();
  await keeper.operator.setSuspended("a", true);
  await ann.stop();
  const second = await restore(mesh, generation!, { backupDirectory: mesh.directoryOf("other disk") });
  await second.backUp();
  const third = await restore(mesh, (await second.backUp()).generation!);
  expect(await third.operator.accounts()).toMatchObject([{ isSuspended: true }]);
  await third.operator.setSuspended("a", false);
  const ben = await started(mesh, "ben");
  await joinTeam(ben, token);
  await mesh.until(async () => expect(await contentOf(ben)).toEqual({ before: "v" }));
});

it("a check finds damage in the backup, and copies that team anew", async () => {
  await using mesh = new Mesh({ hasKeeperDirectories: true });
  const { ann, keeper, backupDirectory } = await withBackups(mesh);
  await ann.stop();
  await mesh.until(() => keeper.figures().openTeamCount === 0, 150_000);
  await keeper.backUp();
  const teams = join(backupDirectory, "teams");
  const log = join(
    teams,
    readdirSync(teams, { recursive: true, encoding: "utf8" }).find((name) => name.endsWith("log.db"))!,
  );
  writeFileSync(log, readFileSync(log).fill(1, 8_192));
  expect(await keeper.verify()).toMatchObject([{ text: expect.stringContaining(log) }]);
  expect(await findDamage((await keeper.backUp()).generation!, { withFiles: true })).toEqual([]);
});

it("repeated backups do not replace the generations of earlier days", async () => {
  await using mesh = new Mesh({ hasKeeperDirectories: true });
  const { keeper, backupDirectory } = await withBackups(mesh);
  const names = () => readdirSync(join(backupDirectory, "generations")).sort();
  await keeper.sweep();
  const [yesterday] = names();
  mesh.skip(DAY_MS);
  for (let count = 0; count < 9; count++) await keeper.backUp();
  expect([names()[0], names().length]).toEqual([yesterday, 9]);

  mesh.skip(7 * DAY_MS);
  await keeper.backUp();
  expect(names()).toHaveLength(7);
  expect(names()).not.toContain(yesterday);
});

it("a keeper that runs on a generation changes no other", async () => {
  await using mesh = new Mesh({ hasKeeperDirectories: true });
  const { ann, keeper } = await withBackups(mesh);
  await ann.stop();
  await mesh.until(() => keeper.figures().openTeamCount === 0, 150_000);
  const first = (await keeper.backUp()).generation!;
  const second = (await keeper.backUp()).generation!;
  const content = () =>
    readdirSync(first, { recursive: true, withFileTypes: true })
      .flatMap((each) =>
        each.isFile() ? readFileSync(join(each.parentPath, each.name)).toString("base64") : [],
      )
      .join();
  const before = content();
  await keeper.close();
  rmSync(mesh.keeper().directory, { recursive: true });
  renameSync(second, mesh.keeper().directory);
  mesh.keeper().start();
  await ann.start();
  await put(ann, "later");
  await onKeeper(ann);
  await mesh.keeper().stop();
  expect(content() === before).toBe(true);
});

it("a restore lets in no removed member, phrase or withdrawn invite, although nobody has told it again", async () => {
  await using mesh = new Mesh({ hasKeeperDirectories: true });
  const { ann, keeper, invite } = await withBackups(mesh);
  const [ben, phrase] = await withPhrase(mesh, "ben");
  await joinTeam(ben, (await ann.client.store.invite(TEAM)).token);
  const cara = await invite("cara");
  const open = await ann.client.store.invite(TEAM);
  const { link } = await ann.client.store.link(TEAM);
  await onKeeper(ann);
  const { generation } = await keeper.backUp();
  await Promise.all([ben.stop(), cara.stop()]);
  await ann.client.store.revoke({ ...TEAM, member: "ben", force: true });
  await ann.client.store.uninvite({ ...TEAM, invite: toHex(open.invite) });
  await onKeeper(ann);
  await ann.stop();
  await restore(mesh, generation!);

  await cara.start();
  await put(cara, "secret");
  await onKeeper(cara);
  await cara.stop();
  await ben.start();
  await mesh.pass(60_000);
  expect(await contentOf(ben)).toEqual({});
  await ben.stop();
  await expect(joinTeam(await started(mesh, "spy"), open.token)).rejects.toThrow("does not know this invite");
  await expect(recovered(mesh, "thief", { token: link, phrase, force: true })).rejects.toThrow(
    "does not know this phrase",
  );

  await ann.start();
  await ann.client.store.readmit({ ...TEAM, member: "ben" });
  await onKeeper(ann);
  await ann.stop();
  await ben.start();
  await mesh.until(async () => expect(await contentOf(ben)).toEqual({ secret: "v" }), 600_000);
  expect(await namesOn(ben)).toEqual(["ann", "ben", "cara"]);
});

it("a restore brings back no team that its owner has destroyed since", async () => {
  await using mesh = new Mesh({ hasKeeperDirectories: true });
  const { ann, keeper, recover } = await withBackups(mesh);
  const { generation } = await keeper.backUp();
  await ann.client.store.destroy(TEAM);
  await onKeeper(ann);
  await ann.stop();
  await restore(mesh, generation!);
  await expect(recover()).rejects.toThrow("an owner has deleted");
});

it("a restore brings back no team that was deleted since", async () => {
  await using mesh = new Mesh({ hasKeeperDirectories: true });
  const { ann, keeper } = await withBackups(mesh);
  const { generation } = await keeper.backUp();
  await keeper.operator.delete("a");
  const again = await restore(mesh, generation!);
  await ann.client.store.sync(TEAM);
  await mesh.pass(600_000);
  expect(again.figures()).toMatchObject({ teamCount: 0 });
});

it("the copy of an open team shows that it has lost a part of a file", async () => {
  await using mesh = new Mesh({ hasKeeperDirectories: true });
  const { ann, keeper } = await withBackups(mesh);
  await putFile(ann.node, ann.node.open(TEAM.store), "file", new Uint8Array(100_000).fill(1));
  await onKeeper(ann);
  const chunksIn = (directory: string) => globSync(`${directory}/teams/*/stores/*/files/${"?".repeat(64)}`);
  await mesh.until(() => chunksIn(mesh.keeper().directory).length > 0);
  expect(keeper.figures().openTeamCount).toBe(1);
  const { generation } = await keeper.backUp();
  const [team] = globSync(`${generation!}/teams/*`);
  expect(await findMissing(team!)).toEqual([]);
  rmSync(chunksIn(generation!)[0]!);
  expect(await findMissing(team!)).toEqual([expect.stringContaining("lacks 1 of its")]);
});

it("a start finishes an interrupted deletion in the backup too", async () => {
  await using mesh = new Mesh({ hasKeeperDirectories: true });
  const { ann, keeper, backupDirectory } = await withBackups(mesh);
  await ann.stop();
  await keeper.backUp();
  const saved = mesh.directoryOf("saved");
  cpSync(join(backupDirectory, "teams"), saved, { recursive: true });
  await keeper.operator.delete("a");
  await mesh.keeper().stop();
  for (const directory of [mesh.keeper().directory, backupDirectory])
    cpSync(saved, join(directory, "teams"), { recursive: true });
  mesh.keeper().start({ backupDirectory });
  await mesh.until(() => expect(readdirSync(join(backupDirectory, "teams"))).toEqual([]));
});
