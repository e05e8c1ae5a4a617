import { renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { equalBytes, say, toHex, utf8 } from "@lattice/model";
import { KEEP_PROTOCOL, readFirst } from "@lattice/node/internal/keeper";
import { keepers, sync } from "@lattice/proto";
import { probeMembership, SYNC_PROTOCOL } from "@lattice/sync";
import { describe, expect, it } from "vitest";
import { hasDirectory } from "../../../test/harness/nodes/keeper-host.ts";
import { Mesh } from "../../../test/harness/nodes/mesh.ts";
import {
  createChild,
  get,
  getFile,
  invite,
  put,
  putFile,
  redeem,
  share,
} from "../../../test/harness/nodes/steps.ts";
import { createTeam, DAY_MS, IDLE_WAIT_MS, kept, keptTeam, TICK_WAIT_MS } from "./kept-team.ts";

const KIB = 1024;

describe("a token", () => {
  it("is refused if it is forged, for another keeper, expired or used up, and the store names no keeper", async () => {
    await using mesh = new Mesh({ hasKeeperDirectories: true });
    const keeper = mesh.keeper().start();
    const ann = await mesh.node("ann");
    const refusals = [
      [mesh.keeper().token({}, mesh.signer("stranger")), /has not signed this token/],
      [mesh.keeper().token({ expiresMs: mesh.clock.now() - 1 }), /has expired/],
      [mesh.keeper().token().slice(0, -3), /incomplete or damaged/],
    ] as const;
    for (const [token, text] of refusals) await expect(createTeam(ann, token)).rejects.toThrow(text);
    await createTeam(ann, mesh.keeper().token({ teamCountMax: 1 }));
    await expect(createTeam(ann, mesh.keeper().token({ teamCountMax: 1 }))).rejects.toThrow(
      /may have 1 team/,
    );
    await createTeam(ann, mesh.keeper().token({ teamCountMax: 1, account: "b" }));
    expect(ann.entries().flatMap(({ store }) => ann.keepersOf(store!))).toHaveLength(2);
    expect(keeper.figures()).toMatchObject({ teamCount: 2, accountCount: 2 });
  });

  it("has room again soon after a creation was interrupted, and its refusal says so", async () => {
    await using mesh = new Mesh({ hasKeeperDirectories: true });
    const keeper = mesh.keeper().start();
    const ann = await mesh.node("ann");
    const token = mesh.keeper().token({ teamCountMax: 1 });
    const onDrafted = (): Promise<void> => Promise.reject(new Error("interrupted"));
    await expect(ann.createTeam({ name: "first", type: "", keeper: { token }, onDrafted })).rejects.toThrow(
      "interrupted",
    );
    await expect(createTeam(ann, token)).rejects.toThrow("try again in a few minutes");
    await mesh.until(() => keeper.figures().teamCount === 0, IDLE_WAIT_MS);
    await createTeam(ann, token);
    expect(keeper.figures()).toMatchObject({ teamCount: 1 });
  });

  it("is not needed on the allow list", async () => {
    await using mesh = new Mesh({ hasKeeperDirectories: true });
    const ann = await mesh.node("ann");
    const ben = await mesh.node("ben");
    mesh.keeper().start({
      allowList: { keys: [ann.self], quotaBytes: 1 << 30, teamCountMax: 1 },
    });
    const address = mesh.keeper().address();
    await createTeam(ann, address);
    await expect(createTeam(ben, address)).rejects.toThrow(/not on its allow list/);
  });
});

describe("a keeper", () => {
  it("takes no plain store, and drops a store whose log does not name it", async () => {
    await using mesh = new Mesh({ hasKeeperDirectories: true });
    const allowList = { keys: [mesh.device("stranger").self], quotaBytes: 1 << 30, teamCountMax: 9 };
    const keeper = mesh.keeper().start({ allowList });
    const ann = await mesh.node("ann");
    const [identity] = ann.keepersOf(await createTeam(ann, mesh.keeper().token()));
    await using transport = mesh.transport("stranger");
    const ask = async (isEncrypted: boolean) => {
      const { genesis } = (await ann.createStore({ name: "", type: "", parent: undefined, isEncrypted }))
        .store!.history;
      const channel = await transport.open(identity!, KEEP_PROTOCOL);
      await channel.send(
        keepers.KeepRequest.toBinary(
          keepers.KeepRequest.create({
            genesisBody: genesis.intention.body,
            genesisSignature: genesis.signature,
          }),
        ),
      );
      return (await readFirst(channel, sync.Reply, mesh.clock)).first.reply;
    };
    expect(await ask(false)).toMatchObject({ refused: { message: "it takes only encrypted root stores" } });
    expect(await ask(true)).toMatchObject({ oneofKind: "accepted" });
    expect(keeper.figures().teamCount).toBe(2);
    await mesh.until(async () => (await mesh.keeper().site.teams()).length === 1, IDLE_WAIT_MS);
    expect(keeper.figures().teamCount).toBe(1);
  });

  it("closes an idle team, and opens it for members and invites, but not for strangers", async () => {
    await using mesh = new Mesh({ hasKeeperDirectories: true });
    const { keeper, ann, root } = await keptTeam(mesh);
    const [identity] = ann.keepersOf(root);
    const { genesisHash } = root;
    await put(root, "a", "1");
    const token = await invite(ann, root);
    await ann.close();
    await mesh.until(async () => !(await mesh.keeper().site.records())[0]!.isOpen, IDLE_WAIT_MS);

    const { openedCount } = keeper.figures();
    await using transport = mesh.transport("stranger");
    for (const hash of [genesisHash, mesh.random.bytes(32) as typeof genesisHash]) {
      const channel = await transport.open(identity!, SYNC_PROTOCOL);
      expect(await probeMembership(channel, hash, new AbortController().signal)).toBe("refused");
    }
    expect(keeper.figures()).toMatchObject({ openTeamCount: 0, openedCount });
    expect(await get(await redeem(await mesh.node("ben"), token), "a")).toBe("1");
  });

  it("serves a member after a crash that came before its record had that member", async () => {
    await using mesh = new Mesh({ hasKeeperDirectories: true });
    const { ann, root } = await keptTeam(mesh);
    const ben = await mesh.node("ben");
    await put(await createChild(ann, root), "a", "1");
    const bens = await share(ann, root, ben);
    await kept(mesh, ben, bens);
    await ben.close();
    await put(ann.open("child"), "a", "2");
    await kept(mesh, ann, root);
    await ann.close();
    await mesh.keeper().site.crash();

    mesh.keeper().start();
    const back = await mesh.node("ben");
    await mesh.until(async () => (await get(back.open("child"), "a")) === "2");
    expect(back.open("child").status().poisonCount).toBe(0);
  });

  it("makes room for a team by closing an unused one, and tells no member that its team is gone", async () => {
    await using mesh = new Mesh({ hasKeeperDirectories: true });
    const keeper = mesh.keeper().start({ openTeamsMax: 1 });
    const ann = await mesh.node("ann");
    const ben = await mesh.node("ben");
    await createTeam(ann, mesh.keeper().token());
    await expect(createTeam(ben, mesh.keeper().token())).rejects.toThrow(/too many teams are active/);
    await ann.close();
    await mesh.until(() => keeper.figures().sessionCount === 0);
    await createTeam(ben, mesh.keeper().token());

    const back = await mesh.node("ann");
    await mesh.until(() => keeper.figures().failedOpeningCount >= 3, TICK_WAIT_MS);
    expect(back.holdings.of(back.open("team")).members).toMatchObject([{ isAbsent: false }]);
    expect(keeper.figures().teamCount).toBe(2);
  });

  it("has a load of 1 when no other team fits, which falls with more room or fewer members", async () => {
    await using mesh = new Mesh({ hasKeeperDirectories: true });
    let storesMax = 4;
    const keeper = mesh.keeper().start({ openStoresMax: () => storesMax });
    const ann = await mesh.node("ann");
    const ben = await mesh.node("ben");
    await createTeam(ann, mesh.keeper().token());
    expect(keeper.figures()).toMatchObject({ load: 1, noRoomCount: 0 });
    storesMax = 3;
    await expect(createTeam(ben, mesh.keeper().token())).rejects.toThrow(/too many teams are active/);
    storesMax = 10;
    expect(keeper.figures()).toMatchObject({ load: 0.25, noRoomCount: 1 });
    await ann.close();
    await mesh.until(() => expect(keeper.figures()).toMatchObject({ load: 0, openTeamCount: 1 }));
  });

  if (hasDirectory(import.meta))
    it("starts from its backup, and leaves out only a team whose record is damaged", async () => {
      await using mesh = new Mesh({ hasKeeperDirectories: true });
      const backupDirectory = mesh.directoryOf("backup");
      const keeper = mesh.keeper().start({ backupDirectory });
      const ann = await mesh.node("ann");
      const root = await createTeam(ann, mesh.keeper().token());
      const other = await createTeam(ann, mesh.keeper().token(), "other");
      const content = utf8("content".repeat(1000));
      await putFile(ann, root, "file", content);
      await kept(mesh, ann, root);
      await keeper.sweep();
      await put(root, "later", "yes");
      const token = await invite(ann, root);
      await kept(mesh, ann, root);
      await ann.close();
      await keeper.sweep();
      expect(keeper.figures().backupMs).toBeGreaterThan(0);
      await keeper.close();

      rmSync(mesh.keeper().directory, { recursive: true });
      renameSync(backupDirectory, mesh.keeper().directory);
      for (const name of ["team.json", "team.json.spare"])
        writeFileSync(join(mesh.keeper().directory, "teams", toHex(other.genesisHash), name), "{");
      expect(mesh.keeper().start().figures().teamCount).toBe(1);
      const ben = await mesh.node("ben");
      const bens = await redeem(ben, token);
      expect([await get(bens, "later"), equalBytes(await getFile(ben, bens, "file"), content)]).toEqual([
        "yes",
        true,
      ]);
      expect(mesh.warnings).toEqual([]);
    });
});

describe("a full quota", () => {
  async function fill(mesh: Mesh) {
    const { keeper, ann, root } = await keptTeam(mesh, { quotaBytes: 2048 * KIB });
    const ben = await mesh.node("ben");
    const child = await createChild(ann, root, "child", { windowMs: DAY_MS });
    await share(ann, root, ben);
    await ben.close();
    for (let count = 0; count < 40; count++) await put(child, "key", mesh.random.bytes(64 * KIB));
    await put(child, "key", "last");
    await mesh.until(() => ann.storeWarnings(child).length > 0);
    return { keeper, ann, ben, root, child };
  }

  it("leaves writes and files unconfirmed with a warning, still takes a removal, and ends with a larger token", async () => {
    await using mesh = new Mesh({ hasKeeperDirectories: true });
    const { keeper, ann, ben, root, child } = await fill(mesh);
    expect(say(ann.storeWarnings(child)[0]!)).toMatch(
      /^keeper \w{8} takes no more writes, because its quota is full .*larger token, or erase the past/,
    );
    await putFile(ann, child, "file", utf8("content"));
    const service = await ann.keepers();
    const [status] = await service.status(root);
    expect(status).toMatchObject({ quota: { isFull: true }, lackedFileCount: 1 });
    expect(status!.lackedWriteCount).toBeGreaterThan(0);
    expect(keeper.figures().fullAccountCount).toBe(1);

    await ann.roles.remove(root, { member: ben.self, force: true, signal: new AbortController().signal });
    expect(await ann.sync(root)).toMatchObject([{ same: true }]);
    const removed = await mesh.node("ben");
    await ann.close();
    expect((await removed.sync(removed.open("team"))).map(({ error }) => say(error))).toContainEqual(
      expect.stringMatching(/has removed this node/),
    );

    const back = await mesh.node("ann");
    await (await back.keepers()).add(back.open("team"), { token: mesh.keeper().token() });
    await kept(mesh, back, back.open("team"));
    expect(back.storeWarnings(back.open("child"))).toEqual([]);
  });

  it("ends when an admin erases the past", async () => {
    await using mesh = new Mesh({ hasKeeperDirectories: true });
    const { keeper, ann, root, child } = await fill(mesh);
    const erased = await ann.pruning.prune(child, { isErasure: true });
    await put(erased, "other", "value");
    await kept(mesh, ann, root);
    expect(keeper.figures().fullAccountCount).toBe(0);
  });
});

it("checks a team as often as the operator has chosen, and at once on request", async () => {
  await using mesh = new Mesh({ hasKeeperDirectories: true });
  const keeper = mesh.keeper().start({ checkEveryMs: 30 * DAY_MS });
  const ann = await mesh.node("ann");
  await kept(mesh, ann, await createTeam(ann, mesh.keeper().token()));
  await ann.close();
  const checksAfter = async (days: number, call: "sweep" | "verify"): Promise<boolean> => {
    mesh.skip(days * DAY_MS);
    const startMs = mesh.clock.now();
    await keeper[call]();
    return (await mesh.keeper().site.records())[0]!.scrubbedMs! >= startMs;
  };
  expect(await checksAfter(0, "verify")).toBe(true);
  expect(await checksAfter(29, "sweep")).toBe(false);
  expect(await checksAfter(2, "sweep")).toBe(true);
  expect(await checksAfter(1, "verify")).toBe(true);
});
