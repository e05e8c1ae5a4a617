import { cpSync, readdirSync, renameSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { admit, storePaths, type Store } from "@lattice/kernel";
import { equalBytes, formatStoreId, say, signerFromSeed, systemRandom, toHex, utf8 } from "@lattice/model";
import type { Node } from "@lattice/node";
import { keeperOp } from "@lattice/node/internal/keeper";
import { Role } from "@lattice/systemstore";
import { describe, expect, it } from "vitest";
import { readRecords } from "../src/index.ts";
import {
  createChild,
  createTeam,
  DAY_MS,
  eventually,
  get,
  getFile,
  Hosting,
  IDLE_MS,
  invite,
  kept,
  put,
  putFile,
  redeem,
  TICK_MS,
} from "./hosting.ts";

const CONTENT = utf8("content ".repeat(10_000));
const { signal } = new AbortController();

function folderOf(hosting: Hosting, root: Store, store?: Store): string {
  const team = join(hosting.directoryOf("keeper"), "teams", toHex(root.genesisHash));
  return store === undefined ? team : join(team, "stores", formatStoreId(store.id));
}

/** Stops the keeper, and leaves its directory as it was while it ran. */
async function crash(hosting: Hosting, keeper: AsyncDisposable): Promise<void> {
  cpSync(hosting.directoryOf("keeper"), hosting.directoryOf("crashed"), { recursive: true });
  await keeper[Symbol.asyncDispose]();
  rmSync(hosting.directoryOf("keeper"), { recursive: true });
  renameSync(hosting.directoryOf("crashed"), hosting.directoryOf("keeper"));
}

async function readsFile(node: Node, store: Store, key: string): Promise<boolean> {
  return equalBytes(await getFile(node, store, key), CONTENT);
}

describe("after a crash or damage, a keeper", () => {
  it("has the file that it has just confirmed, and does not take the team for one on trial", async () => {
    await using hosting = new Hosting();
    const keeper = hosting.keeper();
    const ann = await hosting.node("ann");
    const root = await createTeam(ann, hosting.token());
    await eventually(() => readRecords(hosting.directoryOf("keeper"), () => {})[0]!.registrant === undefined);
    await putFile(ann, root, "file", CONTENT);
    await kept(ann, root);
    await ann.close();
    await crash(hosting, keeper);

    const again = hosting.keeper();
    const reader = await hosting.node("ann");
    await eventually(() => again.figures().usedBytes > CONTENT.length + statOf(hosting, root));
    expect(await (await reader.keepers()).status(reader.open("team"))).toMatchObject([
      { lackedFileCount: 0 },
    ]);
  });

  it("gets lost logs back from a member, and keeps the files", async () => {
    await using hosting = new Hosting();
    const keeper = hosting.keeper();
    const ann = await hosting.node("ann");
    const root = await createTeam(ann, hosting.token());
    const child = await createChild(ann, root, "child");
    await putFile(ann, child, "file", CONTENT);
    await kept(ann, root);
    expect((await (await ann.files!.of(child)).drop(() => true, signal)).count).toBe(1);
    await keeper.close();
    for (const store of [root, child])
      rmSync(join(folderOf(hosting, root, store), "intentions"), { recursive: true });

    let again = hosting.keeper();
    await (await ann.keepers()).add(root, { token: hosting.token() });
    await again.close();
    again = hosting.keeper();
    await ann.sync(root);
    await kept(ann, root);
    expect(await readsFile(ann, child, "file")).toBe(true);
  });

  it("keeps the data of a team whose record is unusable, also if adding it again fails", async () => {
    await using hosting = new Hosting();
    const keeper = hosting.keeper();
    const ann = await hosting.node("ann");
    const root = await createTeam(ann, hosting.token());
    await keeper.close();
    writeFileSync(join(folderOf(hosting, root), "team.json"), "{");
    hosting.keeper("keeper", { openTeamsMax: 0 });
    await expect((await ann.keepers()).add(root, { token: hosting.token() })).rejects.toThrow(
      /too many teams/,
    );
    expect(readdirSync(folderOf(hosting, root))).toContain("stores");
  });
});

function statOf(hosting: Hosting, root: Store): number {
  return statSync(storePaths(folderOf(hosting, root, root)).log).size;
}

describe("a keeper frees no file", () => {
  it("because a checkpoint has gone back to the start", async () => {
    await using hosting = new Hosting();
    const keeper = hosting.keeper();
    const ann = await hosting.node("ann");
    const root = await createTeam(ann, hosting.token());
    let child = await createChild(ann, root, "child", DAY_MS);
    await putFile(ann, child, "file", CONTENT);
    await kept(ann, root);
    await (await ann.files!.of(child)).drop(() => true, signal);
    hosting.aheadMs = 8 * DAY_MS;
    for (const from of [undefined, "start"]) {
      child = await ann.pruning.prune(child, { from });
      await eventually(async () => (await ann.sync(child))[0]!.same);
    }
    const token = await invite(ann, root);
    await ann.close();
    await hosting.hurry(IDLE_MS, () => keeper.figures().openTeamCount === 0);
    hosting.aheadMs = 11 * DAY_MS;
    const ben = await hosting.node("ben");
    await redeem(ben, token);
    await eventually(async () => (await ben.sync(ben.open("child"))).some(({ same }) => same));
    let tickCount = 0;
    await hosting.hurry(TICK_MS, () => ++tickCount > 20);
    expect(keeper.figures().teamCount).toBe(1);
    expect(await readsFile(ben, ben.open("child"), "file")).toBe(true);
  });
});

describe("a keeper that is no longer named", () => {
  it("hears of a revocation that cuts its addition, and passes that on", async () => {
    await using hosting = new Hosting();
    hosting.keeper();
    const [ann, ben, cara] = [
      await hosting.node("ann"),
      await hosting.node("ben"),
      await hosting.node("cara"),
    ];
    const root = (await ann.createStore({ name: "team", type: "", parent: undefined, isEncrypted: true }))
      .store!;
    const bens = await redeem(ben, await invite(ann, root, Role.ADMIN));
    const caras = await redeem(cara, await invite(ann, root));
    await ben.sync(bens);
    hosting.aheadMs = 60_000;
    await (await ben.keepers()).add(bens, { token: hosting.token() });
    await eventually(() => ann.keepersOf(root).length + cara.keepersOf(caras).length === 2);
    for (const other of [ann, ben]) hosting.network.cut(other.self, cara.self);

    await ann.roles.remove(root, {
      member: ben.self,
      sinceMs: hosting.clock.now() - 30_000,
      force: true,
      signal,
    });
    await eventually(() => !caras.system.isMember(ben.self));
    expect(ann.keepersOf(root)).toEqual([]);
    expect(ann.warnings().map((line) => say(line))).toContainEqual(
      expect.stringMatching(/cut the addition of keeper/),
    );
  });

  it("is owed that news, even if it was named for only a moment", async () => {
    await using hosting = new Hosting();
    const ann = await hosting.node("ann");
    const root = (await ann.createStore({ name: "team", type: "", parent: undefined, isEncrypted: true }))
      .store!;
    const { publicKey: identity } = signerFromSeed(new Uint8Array(32));
    const name = (isPresent: boolean) => root.submitNote(keeperOp({ identity, addresses: [], isPresent }));
    const adding = name(true);
    expect(ann.keepersOf(root)).toEqual([identity]);
    await Promise.all([adding, name(false)]);
    expect((await ann.keepers()).partingFrom(root)).toEqual([identity]);
  });

  it("hears of its removal when it is back, and then admits nobody", async () => {
    await using hosting = new Hosting();
    const keeper = hosting.keeper();
    const ann = await hosting.node("ann");
    const root = await createTeam(ann, hosting.token());
    const token = await invite(ann, root);
    await keeper.close();
    await (await ann.keepers()).remove(root, ann.keepersOf(root)[0]!, { force: true });
    await ann.close();

    const again = hosting.keeper();
    const back = await hosting.node("ann");
    await hosting.hurry(
      IDLE_MS,
      () => readRecords(hosting.directoryOf("keeper"), () => {})[0]!.releasedMs !== undefined,
    );
    await eventually(() => again.figures().sessionCount === 0);
    await back.close();
    await expect(redeem(await hosting.node("ben"), token)).rejects.toThrow(
      /the keeper does not know this invite/,
    );
  });

  it("is a keeper again once the role that an admin has given it is gone", async () => {
    await using hosting = new Hosting();
    hosting.keeper();
    const ann = await hosting.node("ann");
    const root = await createTeam(ann, hosting.token());
    const [identity] = ann.keepersOf(root);
    await admit(root, identity!, { role: "admin" });
    expect(ann.keepersOf(root)).toEqual([]);
    await ann.sync(root);
    await ann.roles.remove(root, { member: identity!, force: true, signal });
    await put(root, "a", "1");
    await kept(ann, root);
    expect([ann.keepersOf(root), root.history.tips(identity)]).toEqual([[identity], []]);
  });
});

describe("the quota", () => {
  it("is named in a warning if only a file does not fit, and is on disk while the team is open", async () => {
    await using hosting = new Hosting();
    hosting.keeper();
    const ann = await hosting.node("ann");
    const root = await createTeam(ann, hosting.token({ quotaBytes: 1 << 20 }));
    await putFile(ann, root, "large", new Uint8Array(1 << 20));
    await eventually(() => ann.warnings().some((line) => say(line).includes("keeper")));
    expect(ann.warnings().map((line) => say(line))).toContainEqual(
      expect.stringMatching(/has no room for 1 file \(.* of 1.0 MiB\)/),
    );
    await (await ann.keepers()).add(root, { token: hosting.token() });
    await kept(ann, root);
    await eventually(() => ann.warnings().length === 0);
    await hosting.hurry(
      TICK_MS,
      () => readRecords(hosting.directoryOf("keeper"), () => {})[0]!.bytes > 1 << 20,
    );
  });

  it("counts a write once, however many members send it", async () => {
    await using hosting = new Hosting();
    const keeper = hosting.keeper();
    const [ann, ben] = [await hosting.node("ann"), await hosting.node("ben")];
    const root = await createTeam(ann, hosting.token());
    const bens = await redeem(ben, await invite(ann, root));
    await kept(ben, bens);
    const before = keeper.figures().usedBytes;
    for (let count = 0; count < 20; count++) await put(root, "key", systemRandom.bytes(10_000));
    await put(root, "key", "last");
    await eventually(async () => (await get(bens, "key")) === "last");
    await Promise.all([kept(ann, root), kept(ben, bens)]);
    expect(keeper.figures().usedBytes - before).toBeLessThan(1.2 * 200_000);
  });
});
