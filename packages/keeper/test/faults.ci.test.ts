import { globSync, readdirSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { admit, storePaths, type Store } from "@lattice/kernel";
import { equalBytes, formatStoreId, say, signerFromSeed, toHex, utf8 } from "@lattice/model";
import type { Node } from "@lattice/node";
import { keeperOp } from "@lattice/node/internal/keeper";
import { Role } from "@lattice/systemstore";
import { describe, expect, it } from "vitest";
import { hasDirectory } from "../../../test/harness/nodes/keeper-host.ts";
import { Mesh } from "../../../test/harness/nodes/mesh.ts";
import {
  createChild,
  createRoot,
  get,
  getFile,
  invite,
  put,
  putFile,
  redeem,
  share,
} from "../../../test/harness/nodes/steps.ts";
import { DAY_MS, IDLE_WAIT_MS, kept, keptTeam, TICK_WAIT_MS } from "./kept-team.ts";

const CONTENT = utf8("content ".repeat(10_000));
const { signal } = new AbortController();

function folderOf(mesh: Mesh, root: Store, store?: Store): string {
  const team = join(mesh.keeper().directory, "teams", toHex(root.genesisHash));
  return store === undefined ? team : join(team, "stores", formatStoreId(store.id));
}

async function readsFile(node: Node, store: Store, key: string): Promise<boolean> {
  return equalBytes(await getFile(node, store, key), CONTENT);
}

describe("after a crash or damage, a keeper", () => {
  it("has the file that it has just confirmed, and does not take the team for one on trial", async () => {
    await using mesh = new Mesh({ hasKeeperDirectories: true });
    const { ann, root } = await keptTeam(mesh);
    await mesh.until(async () => (await mesh.keeper().site.records())[0]!.registrant === undefined);
    await putFile(ann, root, "file", CONTENT);
    await kept(mesh, ann, root);
    await ann.close();
    await mesh.keeper().site.crash();

    const again = mesh.keeper().start();
    const reader = await mesh.node("ann");
    await mesh.until(() => again.figures().usedBytes > CONTENT.length + statOf(mesh, root));
    expect(await (await reader.keepers()).status(reader.open("team"))).toMatchObject([
      { lackedFileCount: 0 },
    ]);
  });

  if (hasDirectory(import.meta))
    it("gets lost logs back from a member, and keeps the files", async () => {
      await using mesh = new Mesh({ hasKeeperDirectories: true });
      const { keeper, ann, root } = await keptTeam(mesh);
      const child = await createChild(ann, root);
      await putFile(ann, child, "file", CONTENT);
      await kept(mesh, ann, root);
      expect((await (await ann.files!.of(child)).drop(() => true, signal)).count).toBe(1);
      await keeper.close();
      for (const store of [root, child])
        rmSync(join(folderOf(mesh, root, store), "intentions"), { recursive: true });

      let again = mesh.keeper().start();
      await (await ann.keepers()).add(root, { token: mesh.keeper().token() });
      await again.close();
      again = mesh.keeper().start();
      await ann.sync(root);
      await kept(mesh, ann, root);
      expect(await readsFile(ann, child, "file")).toBe(true);
    });

  if (hasDirectory(import.meta))
    it("keeps the data of a team whose record is unusable, also if adding it again fails", async () => {
      await using mesh = new Mesh({ hasKeeperDirectories: true });
      const { keeper, ann, root } = await keptTeam(mesh);
      await keeper.close();
      for (const name of ["team.json", "team.json.spare"])
        writeFileSync(join(folderOf(mesh, root), name), "{");
      mesh.keeper().start({ openTeamsMax: 0 });
      await expect((await ann.keepers()).add(root, { token: mesh.keeper().token() })).rejects.toThrow(
        /too many teams/,
      );
      expect(readdirSync(folderOf(mesh, root))).toContain("stores");
    });
});

function statOf(mesh: Mesh, root: Store): number {
  const [folder] = globSync(join(mesh.keeper().directory, "*/*/stores", formatStoreId(root.id)));
  return statSync(storePaths(folder!).log).size;
}

describe("a keeper frees no file", () => {
  it("because a checkpoint has gone back to the start", async () => {
    await using mesh = new Mesh({ hasKeeperDirectories: true });
    const { keeper, ann, root } = await keptTeam(mesh);
    let child = await createChild(ann, root, "child", { windowMs: DAY_MS });
    await putFile(ann, child, "file", CONTENT);
    await kept(mesh, ann, root);
    await (await ann.files!.of(child)).drop(() => true, signal);
    mesh.skip(8 * DAY_MS);
    for (const from of [undefined, "start"]) {
      child = await ann.pruning.prune(child, { from });
      await mesh.until(async () => (await ann.sync(child))[0]!.same);
    }
    const token = await invite(ann, root);
    await ann.close();
    await mesh.until(() => keeper.figures().openTeamCount === 0, IDLE_WAIT_MS);
    mesh.skip(3 * DAY_MS);
    const ben = await mesh.node("ben");
    await redeem(ben, token);
    await mesh.until(async () => (await ben.sync(ben.open("child"))).some(({ same }) => same));
    await mesh.pass(8 * TICK_WAIT_MS);
    expect(keeper.figures().teamCount).toBe(1);
    expect(await readsFile(ben, ben.open("child"), "file")).toBe(true);
  });
});

describe("a keeper that is no longer named", () => {
  it("hears of a revocation that cuts its addition, and passes that on", async () => {
    await using mesh = new Mesh({ hasKeeperDirectories: true });
    mesh.keeper().start();
    const ann = await mesh.node("ann");
    const ben = await mesh.node("ben");
    const cara = await mesh.node("cara");
    const root = await createRoot(ann, "team", { isEncrypted: true });
    const bens = await share(ann, root, ben, Role.ADMIN);
    const caras = await share(ann, root, cara);
    await ben.sync(bens);
    mesh.skip(60_000);
    await (await ben.keepers()).add(bens, { token: mesh.keeper().token() });
    await mesh.until(() => ann.keepersOf(root).length + cara.keepersOf(caras).length === 2);
    mesh.cut(cara, ann, ben);

    await ann.roles.remove(root, {
      member: ben.self,
      sinceMs: mesh.clock.now() - 30_000,
      force: true,
      signal,
    });
    await mesh.until(() => !caras.system.isMember(ben.self));
    expect(ann.keepersOf(root)).toEqual([]);
    expect(ann.warnings().map((line) => say(line))).toContainEqual(
      expect.stringMatching(/cut the addition of keeper/),
    );
  });

  it("is owed that news, even if it was named for only a moment", async () => {
    await using mesh = new Mesh({ hasKeeperDirectories: true });
    const ann = await mesh.node("ann");
    const root = await createRoot(ann, "team", { isEncrypted: true });
    const { publicKey: identity } = signerFromSeed(new Uint8Array(32));
    const name = (isPresent: boolean) => root.submitNote(keeperOp({ identity, addresses: [], isPresent }));
    const adding = name(true);
    expect(ann.keepersOf(root)).toEqual([identity]);
    await Promise.all([adding, name(false)]);
    expect((await ann.keepers()).partingFrom(root)).toEqual([identity]);
  });

  it("hears of its removal when it is back, and then admits nobody", async () => {
    await using mesh = new Mesh({ hasKeeperDirectories: true });
    const { keeper, ann, root } = await keptTeam(mesh);
    const token = await invite(ann, root);
    await keeper.close();
    await (await ann.keepers()).remove(root, ann.keepersOf(root)[0]!, { force: true });
    await ann.close();

    const again = mesh.keeper().start();
    const back = await mesh.node("ann");
    await mesh.until(
      async () => (await mesh.keeper().site.records())[0]!.releasedMs !== undefined,
      IDLE_WAIT_MS,
    );
    await mesh.pass(5_000);
    const store = back.open(formatStoreId(root.id));
    await put(store, "later", "v");
    await mesh.pass(IDLE_WAIT_MS);
    // The node still listens, in case a thief has removed the keeper. It sends nothing.
    expect([again.figures().sessionCount, back.isInSync(store, mesh.keeper().self)]).toEqual([1, false]);
    await back.close();
    await expect(redeem(await mesh.node("ben"), token)).rejects.toThrow(
      /because the inviter does not answer, .*the keeper does not know this invite/,
    );
  });

  it("is a keeper again once the role that an admin has given it is gone", async () => {
    await using mesh = new Mesh({ hasKeeperDirectories: true });
    const { ann, root } = await keptTeam(mesh);
    const [identity] = ann.keepersOf(root);
    await admit(root, identity!, { role: "admin" });
    expect(ann.keepersOf(root)).toEqual([]);
    await ann.sync(root);
    await ann.roles.remove(root, { member: identity!, force: true, signal });
    await put(root, "a", "1");
    await kept(mesh, ann, root);
    expect([ann.keepersOf(root), root.history.tips(identity)]).toEqual([[identity], []]);
  });
});

describe("the quota", () => {
  it("is named in a warning if only a file does not fit, and is on disk while the team is open", async () => {
    await using mesh = new Mesh({ hasKeeperDirectories: true });
    const { ann, root } = await keptTeam(mesh, { quotaBytes: 1 << 20 });
    await putFile(ann, root, "large", new Uint8Array(1 << 20));
    await mesh.until(() => ann.warnings().some((line) => say(line).includes("keeper")));
    expect(ann.warnings().map((line) => say(line))).toContainEqual(
      expect.stringMatching(/has no room for 1 file \(.* of 1.0 MiB\)/),
    );
    await (await ann.keepers()).add(root, { token: mesh.keeper().token() });
    await kept(mesh, ann, root);
    await mesh.until(() => ann.warnings().length === 0);
    await mesh.until(async () => (await mesh.keeper().site.records())[0]!.bytes > 1 << 20, TICK_WAIT_MS);
  });

  it("counts a write once, however many members send it", async () => {
    await using mesh = new Mesh({ hasKeeperDirectories: true });
    const { keeper, ann, root } = await keptTeam(mesh);
    const ben = await mesh.node("ben");
    const bens = await share(ann, root, ben);
    await kept(mesh, ben, bens);
    const before = keeper.figures().usedBytes;
    for (let count = 0; count < 20; count++) await put(root, "key", mesh.random.bytes(10_000));
    await put(root, "key", "last");
    await mesh.until(async () => (await get(bens, "key")) === "last");
    await Promise.all([kept(mesh, ann, root), kept(mesh, ben, bens)]);
    expect(keeper.figures().usedBytes - before).toBeLessThan(1.2 * 200_000);
  });
});
