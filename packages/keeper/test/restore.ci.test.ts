import { existsSync, readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { CHUNK_BYTES, equalBytes, say, utf8 } from "@lattice/model";
import { describe, expect, it } from "vitest";
import { hasDirectory } from "../../../test/harness/nodes/keeper-host.ts";
import { Mesh } from "../../../test/harness/nodes/mesh.ts";
import { get, getFile, invite, put, putFile, redeem } from "../../../test/harness/nodes/steps.ts";
import { createTeam, DAY_MS, kept, keptTeam, TICK_WAIT_MS } from "./kept-team.ts";

const CONTENT = utf8("the content of a file. ".repeat(CHUNK_BYTES / 16));

describe("a keeper that has lost a team", () => {
  async function lose(mesh: Mesh, aheadMs: number) {
    const keeper = mesh.keeper().start();
    let ann = await mesh.node("ann");
    const root = await createTeam(ann, mesh.keeper().token());
    await putFile(ann, root, "file", CONTENT);
    await kept(mesh, ann, root);
    await Promise.all([ann.close(), keeper.close()]);
    await mesh.keeper().site.loseAll();
    mesh.skip(aheadMs);
    const empty = mesh.keeper().start();
    ann = await mesh.node("ann");
    return { ann, root: ann.open("team"), empty };
  }

  it("gets it again unasked, while the token is valid", async () => {
    await using mesh = new Mesh({ hasKeeperDirectories: true });
    const { ann, root, empty } = await lose(mesh, 0);
    await mesh.until(() => empty.figures().usedBytes > CONTENT.length);
    await kept(mesh, ann, root);
    expect(ann.warnings()).toEqual([]);
  });

  it("needs an admin once the token has expired, and counts as no copy until then", async () => {
    await using mesh = new Mesh({ hasKeeperDirectories: true });
    const { ann, root, empty } = await lose(mesh, 2 * DAY_MS);
    await ann.sync(root);
    expect(ann.warnings().map((line) => say(line))).toContainEqual(
      expect.stringMatching(/keeper \w{8} does not have the store/),
    );
    expect(await ann.custody.report(root)).toMatchObject({ onlyHereFileCount: 1 });
    await (await ann.keepers()).add(root, { token: mesh.keeper().token() });
    await kept(mesh, ann, root);
    expect(empty.figures().usedBytes).toBeGreaterThan(CONTENT.length);
  });
});

describe("a keeper that is restored from a backup", () => {
  it("hears again of a newcomer that only it has met", async () =>
    expect(await forksAfterRestore({ hasInvite: true })).toBe(0));
  it("does so too if it has forgotten the invite", async () =>
    expect(await forksAfterRestore({ hasInvite: false })).toBe(0));

  it("lets nobody in with an expired invite", async () => {
    await using mesh = new Mesh({ hasKeeperDirectories: true });
    const { ben, bens } = await restore(mesh, { hasInvite: true, aheadMs: 8 * DAY_MS });
    // All but the first have an appeal.
    for (const _ of [1, 2, 3, 4]) expect((await ben.sync(bens)).map(({ same }) => same)).not.toContain(true);
  });

  it("lets nobody in with an invite after its removal, because it hears of no withdrawal", async () => {
    await using mesh = new Mesh({ hasKeeperDirectories: true });
    const { ben, bens } = await restore(mesh, { hasInvite: true, isRemoved: true });
    for (const _ of [1, 2, 3, 4]) expect((await ben.sync(bens)).map(({ same }) => same)).not.toContain(true);
  });

  async function restore(mesh: Mesh, { hasInvite = true, aheadMs = 0, isRemoved = false }) {
    let keeper = mesh.keeper().start();
    const ann = await mesh.node("ann");
    const root = await createTeam(ann, mesh.keeper().token());
    const early = hasInvite ? await invite(ann, root) : undefined;
    await keeper.close();
    const rollBack = await mesh.keeper().site.backUp();
    keeper = mesh.keeper().start();
    const token = early ?? (await invite(ann, root));
    await ann.close();
    const ben = await mesh.node("ben");
    const bens = await redeem(ben, token);
    await put(bens, "a", "1");
    await kept(mesh, ben, bens);
    await keeper.close();
    await mesh.until(() => ben.livePeers().length === 0);
    await rollBack();
    mesh.skip(aheadMs);
    mesh.keeper().start();
    if (isRemoved) {
      mesh.cut(ben, ann, mesh.keeper());
      const back = await mesh.node("ann");
      await (await back.keepers()).remove(back.open("team"), mesh.keeper().self, { force: true });
      await back.close();
      mesh.heal(ben, mesh.keeper());
    }
    return { ben, bens };
  }

  /** Resolves when Ann has the write of the newcomer. */
  async function forksAfterRestore(how: { hasInvite: boolean }) {
    await using mesh = new Mesh({ hasKeeperDirectories: true });
    const { ben, bens } = await restore(mesh, how);
    await mesh.until(async () => (await ben.sync(bens)).some(({ same }) => same));
    expect(ben.warnings()).toEqual([]);
    await ben.close();
    const ann = await mesh.node("ann");
    await mesh.until(async () => (await get(ann.open("team"), "a")) === "1");
    return ann.open("team").status().forkCount;
  }
});

if (hasDirectory(import.meta))
  describe("a keeper with a damaged file", () => {
    it("finds that within a week, logs it, and gets the file again", async () => {
      await using mesh = new Mesh({ hasKeeperDirectories: true });
      const { keeper, ann, root } = await keptTeam(mesh);
      await putFile(ann, root, "file", CONTENT);
      await kept(mesh, ann, root);
      const directory = mesh.keeper().directory;
      const isChunk = (path: string): boolean => /files.*[0-9a-f]{64}$/.test(path);
      const chunk = readdirSync(directory, { recursive: true, encoding: "utf8" })
        .filter(isChunk)
        .map((path) => join(directory, path))
        .find((path) => statSync(path).size > CHUNK_BYTES)!;
      const sound = readFileSync(chunk);
      writeFileSync(chunk, new Uint8Array(sound.length));

      mesh.skip(8 * DAY_MS);
      await keeper.sweep();
      await mesh.until(() => existsSync(chunk) && readFileSync(chunk).equals(sound), TICK_WAIT_MS);
      expect(mesh.warnings).toEqual([expect.stringContaining("damaged")]);
      const token = await invite(ann, root);
      await ann.close();
      const ben = await mesh.node("ben");
      expect(equalBytes(await getFile(ben, await redeem(ben, token), "file"), CONTENT)).toBe(true);
    });
  });
