/** A team whose whole folder is gone never begins again as an empty one. */
import { existsSync, rmSync } from "node:fs";
import { join } from "node:path";
import { toHex } from "@lattice/model";
import { expect, it } from "vitest";
import { Mesh } from "../../../../test/harness/nodes/mesh.ts";
import { get, invite, put, redeem } from "../../../../test/harness/nodes/steps.ts";
import { createTeam, IDLE_WAIT_MS, kept } from "../kept-team.ts";

async function backedUp(mesh: Mesh) {
  const backupDirectory = mesh.directoryOf("backup");
  const keeper = mesh.keeper().start({ backupDirectory });
  const ann = await mesh.node("ann");
  const root = await createTeam(ann, mesh.keeper().token());
  await put(root, "rent", "800");
  const token = await invite(ann, root);
  await kept(mesh, ann, root);
  await keeper.backUp();
  const team = toHex(root.genesisHash);
  const folderIn = (directory: string) => join(directory, "teams", team);
  return {
    keeper,
    ann,
    root,
    token,
    team,
    folder: folderIn(mesh.keeper().directory),
    copy: folderIn(backupDirectory),
  };
}

it.each(["open", "closed"])(
  "a running keeper takes a lost team that is %s from its backup",
  async (state) => {
    await using mesh = new Mesh({ hasKeeperDirectories: true });
    const { keeper, ann, token, folder } = await backedUp(mesh);
    await ann.close();
    if (state === "closed") await mesh.until(() => keeper.figures().openTeamCount === 0, IDLE_WAIT_MS);
    // A check waits for the team's turn, and so for the record of its closing.
    await keeper.verify();
    rmSync(folder, { recursive: true });
    if (state === "open") await mesh.until(() => keeper.figures().damageCount > 0);

    expect(await get(await redeem(await mesh.node("ben"), token), "rent")).toBe("800");
    expect(mesh.warnings).toContainEqual(expect.stringContaining("its folder is missing"));
  },
);

it("a running keeper finds that its backup has lost a team, and copies it again", async () => {
  await using mesh = new Mesh({ hasKeeperDirectories: true });
  const { keeper, team, copy } = await backedUp(mesh);
  rmSync(copy, { recursive: true });
  expect(await keeper.verify()).toEqual([{ team, text: `${copy} is missing` }]);
  expect([existsSync(copy), await keeper.verify()]).toEqual([true, []]);
});

it("a team that is missing at the start is added again only after the operator has given it up", async () => {
  await using mesh = new Mesh({ hasKeeperDirectories: true });
  const { keeper, ann, root, team, folder } = await backedUp(mesh);
  await keeper.close();
  rmSync(folder, { recursive: true });
  const again = mesh.keeper().start();
  const add = async () => await (await ann.keepers()).add(root, { token: mesh.keeper().token() });
  await expect(add()).rejects.toThrow("ask its operator to restore it");
  expect([again.figures().damagedTeamCount, existsSync(folder)]).toEqual([1, false]);

  rmSync(join(mesh.keeper().directory, "expected", team));
  await add();
  expect(again.figures()).toMatchObject({ teamCount: 1, damagedTeamCount: 0 });
});
