import { cpSync, readdirSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { equalBytes, say, signerFromSeed, systemRandom, toHex, utf8 } from "@lattice/model";
import { KEEP_PROTOCOL, readFirst } from "@lattice/node/internal/keeper";
import { keepers, sync } from "@lattice/proto";
import { probeMembership, SYNC_PROTOCOL } from "@lattice/sync";
import { describe, expect, it } from "vitest";
import { makeToken, readRecords } from "../src/index.ts";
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
} from "./hosting.ts";

const KIB = 1024;
const stranger = signerFromSeed(new Uint8Array(32).fill(7));

describe("a token", () => {
  it("is refused if it is forged, for another keeper, expired or used up, and the store names no keeper", async () => {
    await using hosting = new Hosting();
    const keeper = hosting.keeper();
    const ann = await hosting.node("ann");
    const refusals = [
      [hosting.token({}, { signedBy: "other" }), /has not signed this token/],
      [hosting.token({ expiresMs: Date.now() - 1 }), /has expired/],
      [hosting.token().slice(0, -3), /incomplete or damaged/],
    ] as const;
    for (const [token, text] of refusals) await expect(createTeam(ann, token)).rejects.toThrow(text);
    await createTeam(ann, hosting.token({ teamCountMax: 1 }));
    await expect(createTeam(ann, hosting.token({ teamCountMax: 1 }))).rejects.toThrow(/may have 1 team/);
    await createTeam(ann, hosting.token({ teamCountMax: 1, account: "b" }));
    expect(ann.entries().flatMap(({ store }) => ann.keepersOf(store!))).toHaveLength(2);
    expect(keeper.figures()).toMatchObject({ teamCount: 2, accountCount: 2 });
  });

  it("is not needed on the allow list", async () => {
    await using hosting = new Hosting();
    const [ann, ben] = [await hosting.node("ann"), await hosting.node("ben")];
    hosting.keeper("keeper", {
      signer: stranger,
      transport: hosting.network.transport(stranger.publicKey),
      allowList: { keys: [ann.self], quotaBytes: 1 << 30, teamCountMax: 1 },
    });
    const address = makeToken({ identity: stranger.publicKey, addresses: [] });
    await createTeam(ann, address);
    await expect(createTeam(ben, address)).rejects.toThrow(/not on its allow list/);
  });
});

describe("a keeper", () => {
  it("takes no plain store, and drops a store whose log does not name it", async () => {
    await using hosting = new Hosting();
    const allowList = { keys: [stranger.publicKey], quotaBytes: 1 << 30, teamCountMax: 9 };
    const keeper = hosting.keeper("keeper", { allowList });
    const ann = await hosting.node("ann");
    const [identity] = ann.keepersOf(await createTeam(ann, hosting.token()));
    await using transport = hosting.network.transport(stranger.publicKey);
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
      return (await readFirst(channel, sync.Reply, hosting.clock)).first.reply;
    };
    expect(await ask(false)).toMatchObject({ refused: { message: "it takes only encrypted root stores" } });
    expect(await ask(true)).toMatchObject({ oneofKind: "accepted" });
    expect(keeper.figures().teamCount).toBe(2);
    await hosting.hurry(
      IDLE_MS,
      () => readdirSync(join(hosting.directoryOf("keeper"), "teams")).length === 1,
    );
    expect(keeper.figures().teamCount).toBe(1);
  });

  it("closes an idle team, and opens it for members and invites, but not for strangers", async () => {
    await using hosting = new Hosting();
    const keeper = hosting.keeper();
    const ann = await hosting.node("ann");
    const root = await createTeam(ann, hosting.token());
    const [[identity], { genesisHash }] = [ann.keepersOf(root), root];
    await put(root, "a", "1");
    const token = await invite(ann, root);
    await ann.close();
    await hosting.hurry(IDLE_MS, () => !readRecords(hosting.directoryOf("keeper"), () => {})[0]!.isOpen);

    const { openedCount } = keeper.figures();
    await using transport = hosting.network.transport(stranger.publicKey);
    for (const hash of [genesisHash, systemRandom.bytes(32) as typeof genesisHash]) {
      const channel = await transport.open(identity!, SYNC_PROTOCOL);
      expect(await probeMembership(channel, hash, new AbortController().signal)).toBe("refused");
    }
    expect(keeper.figures()).toMatchObject({ openTeamCount: 0, openedCount });
    expect(await get(await redeem(await hosting.node("ben"), token), "a")).toBe("1");
  });

  it("serves a member after a crash that came before its record had that member", async () => {
    await using hosting = new Hosting();
    const keeper = hosting.keeper();
    const [ann, ben] = [await hosting.node("ann"), await hosting.node("ben")];
    const root = await createTeam(ann, hosting.token());
    await put(await createChild(ann, root, "child"), "a", "1");
    const bens = await redeem(ben, await invite(ann, root));
    await kept(ben, bens);
    await ben.close();
    await put(ann.open("child"), "a", "2");
    await kept(ann, root);
    await ann.close();
    cpSync(hosting.directoryOf("keeper"), hosting.directoryOf("crashed"), { recursive: true });
    await keeper.close();
    rmSync(hosting.directoryOf("keeper"), { recursive: true });
    renameSync(hosting.directoryOf("crashed"), hosting.directoryOf("keeper"));

    hosting.keeper();
    const back = await hosting.node("ben");
    await eventually(async () => (await get(back.open("child"), "a")) === "2");
    expect(back.open("child").status().poisonCount).toBe(0);
  });

  it("makes room for a team by closing an unused one, and tells no member that its team is gone", async () => {
    await using hosting = new Hosting();
    const keeper = hosting.keeper("keeper", { openTeamsMax: 1 });
    const [ann, ben] = [await hosting.node("ann"), await hosting.node("ben")];
    await createTeam(ann, hosting.token());
    await expect(createTeam(ben, hosting.token())).rejects.toThrow(/too many teams are active/);
    await ann.close();
    await eventually(() => keeper.figures().sessionCount === 0);
    await createTeam(ben, hosting.token());

    const back = await hosting.node("ann");
    await eventually(() => keeper.figures().failedOpeningCount >= 3);
    expect(back.holdings.of(back.open("team")).members).toMatchObject([{ isAbsent: false }]);
    expect(keeper.figures().teamCount).toBe(2);
  });

  it("starts from its backup, and leaves out only a team whose record is damaged", async () => {
    await using hosting = new Hosting();
    const backupDirectory = hosting.directoryOf("backup");
    const keeper = hosting.keeper("keeper", { backupDirectory });
    const ann = await hosting.node("ann");
    const [root, other] = [
      await createTeam(ann, hosting.token()),
      await createTeam(ann, hosting.token(), "other"),
    ];
    const content = utf8("content".repeat(1000));
    await putFile(ann, root, "file", content);
    await kept(ann, root);
    await keeper.sweep();
    await put(root, "later", "yes");
    const token = await invite(ann, root);
    await kept(ann, root);
    await ann.close();
    await keeper.sweep();
    expect(keeper.figures().backupMs).toBeGreaterThan(0);
    await keeper.close();

    rmSync(hosting.directoryOf("keeper"), { recursive: true });
    renameSync(backupDirectory, hosting.directoryOf("keeper"));
    writeFileSync(join(hosting.directoryOf("keeper"), "teams", toHex(other.genesisHash), "team.json"), "{");
    expect(hosting.keeper().figures().teamCount).toBe(1);
    const ben = await hosting.node("ben");
    const bens = await redeem(ben, token);
    expect([await get(bens, "later"), equalBytes(await getFile(ben, bens, "file"), content)]).toEqual([
      "yes",
      true,
    ]);
    expect(hosting.warnings).toEqual([]);
  });
});

describe("a full quota", () => {
  async function fill(hosting: Hosting) {
    const keeper = hosting.keeper();
    const [ann, ben] = [await hosting.node("ann"), await hosting.node("ben")];
    const root = await createTeam(ann, hosting.token({ quotaBytes: 2048 * KIB }));
    const child = await createChild(ann, root, "child", DAY_MS);
    await redeem(ben, await invite(ann, root));
    await ben.close();
    for (let count = 0; count < 40; count++) await put(child, "key", systemRandom.bytes(64 * KIB));
    await put(child, "key", "last");
    await eventually(() => ann.storeWarnings(child).length > 0);
    return { keeper, ann, ben, root, child };
  }

  it("leaves writes and files unconfirmed with a warning, still takes a removal, and ends with a larger token", async () => {
    await using hosting = new Hosting();
    const { keeper, ann, ben, root, child } = await fill(hosting);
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
    const removed = await hosting.node("ben");
    await ann.close();
    expect((await removed.sync(removed.open("team"))).map(({ error }) => say(error))).toContainEqual(
      expect.stringMatching(/has removed this node/),
    );

    const back = await hosting.node("ann");
    await (await back.keepers()).add(back.open("team"), { token: hosting.token() });
    await kept(back, back.open("team"));
    expect(back.storeWarnings(back.open("child"))).toEqual([]);
  });

  it("takes only so much of each person in the root", async () => {
    await using hosting = new Hosting();
    const { keeper, ann, root } = await fill(hosting);
    for (let count = 0; count < 48; count++) await put(root, "key", systemRandom.bytes(64 * KIB));
    await eventually(() => ann.storeWarnings(root).length > 0);
    expect(keeper.figures().usedBytes).toBeLessThan((2048 + 1024 + 600) * KIB);
  });

  it("ends when an admin erases the past", async () => {
    await using hosting = new Hosting();
    const { keeper, ann, root, child } = await fill(hosting);
    const erased = await ann.pruning.prune(child, { isErasure: true });
    await put(erased, "other", "value");
    await kept(ann, root);
    expect(keeper.figures().fullAccountCount).toBe(0);
  });
});
