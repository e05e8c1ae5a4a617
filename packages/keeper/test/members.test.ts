import { rmSync } from "node:fs";
import { cipherOf, lockedWrites } from "@lattice/kernel/internal";
import { CHUNK_BYTES, equalBytes, toHex, utf8 } from "@lattice/model";
import { digests } from "@lattice/sync";
import { Role } from "@lattice/systemstore";
import { describe, expect, it } from "vitest";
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

const CONTENT = utf8("the content of a file. ".repeat(CHUNK_BYTES / 16));

describe("a team with only a keeper online", () => {
  it("lets a newcomer join, read and write, and the keeper sees no name, key, value or content", async () => {
    await using hosting = new Hosting();
    const keeper = hosting.keeper();
    const ann = await hosting.node("ann-laptop");
    await ann.people.create({ phrase: await ann.people.newPhrase(), name: "Annabel" });
    const root = await createTeam(ann, hosting.token(), "secret-team");
    const child = await createChild(ann, root, "secret-child");
    await put(root, "key-in-root", "value-in-root");
    await put(child, "key-in-child", "value-in-child");
    await putFile(ann, child, "key-of-file", CONTENT);
    const token = await invite(ann, root);
    await kept(ann, root);
    await ann.close();

    const ben = await hosting.node("ben-laptop");
    await ben.people.rename("Benedict");
    const bens = await redeem(ben, token);
    expect(token).toMatch(/^lattice2/);
    expect([bens.system.name(), await get(bens, "key-in-root")]).toEqual(["secret-team", "value-in-root"]);
    await eventually(async () => (await get(ben.open("secret-child"), "key-in-child")) === "value-in-child");
    expect(equalBytes(await getFile(ben, ben.open("secret-child"), "key-of-file"), CONTENT)).toBe(true);
    await put(ben.open("secret-child"), "key-of-ben", "value-of-ben");
    await kept(ben, bens);
    await ben.close();

    const back = await hosting.node("ann-laptop");
    await eventually(async () => (await get(back.open("secret-child"), "key-of-ben")) === "value-of-ben");
    await eventually(() => back.open("secret-team").system.personName(ben.self) === "Benedict");
    expect(back.open("secret-team").system.deviceName(ben.self)).toBe("ben-laptop");
    await keeper.close();
    const secrets = [
      "secret-",
      "key-in",
      "key-of",
      "value-",
      "content of a",
      "-laptop",
      "Annabel",
      "Benedict",
    ];
    expect(hosting.leaked([...secrets, "encrypted:core:kvstore"])).toEqual(["encrypted:core:kvstore"]);
    expect(hosting.warnings).toEqual([]);
  });

  it("gives a removed member no key for later writes, even if it gets all of the log", async () => {
    await using hosting = new Hosting();
    hosting.keeper();
    const [ann, ben] = [await hosting.node("ann"), await hosting.node("ben")];
    const root = await createTeam(ann, hosting.token());
    await put(root, "a", "before");
    const bens = await redeem(ben, await invite(ann, root));
    await eventually(() => root.system.isMember(ben.self));
    await ann.roles.remove(root, { member: ben.self, force: true, signal: new AbortController().signal });
    await put(root, "b", "after");
    const file = await putFile(ann, root, "c", CONTENT);
    await root.submitSystem({ oneofKind: "setName", setName: { name: "renamed" } });

    for await (const batch of (await root.history.local.export([])).batches()) await bens.ingest(batch);
    expect(bens.history.local.summary().count).toBe(root.history.local.summary().count);
    expect([await get(bens, "a"), await get(bens, "b"), bens.system.name()]).toEqual([
      "before",
      undefined,
      "",
    ]);
    expect([...lockedWrites(bens)]).toHaveLength(2);
    const blobs = (await ann.files!.of(root)).fetcher.blobsOf(file, { signal: new AbortController().signal });
    const locked: boolean[] = [];
    for await (const blob of blobs) locked.push(cipherOf(bens)!.isLocked(blob));
    expect(locked.slice(1)).toEqual([true, true]);
  });

  it("brings a member back after a lost disk, and a person after the loss of all devices", async () => {
    await using hosting = new Hosting();
    hosting.keeper();
    const ann = await hosting.node("ann");
    const phrase = await ann.people.newPhrase();
    await ann.people.create({ phrase, name: "Ann" });
    const root = await createTeam(ann, hosting.token());
    await put(await createChild(ann, root, "child"), "a", "1");
    const link = ann.link(root);
    await kept(ann, root);
    await ann.close();

    rmSync(hosting.directoryOf("ann"), { recursive: true });
    const again = await hosting.node("ann");
    const returned = await redeem(again, link);
    await eventually(async () => (await get(again.open("child"), "a")) === "1");
    await eventually(() => put(again.open("child"), "b", "2").then(() => true));
    await kept(again, returned);
    expect(again.open("child").status().forkCount).toBe(0);
    await again.close();

    const phone = await hosting.node("phone");
    const recovered = await redeem(phone, link, phrase);
    await eventually(async () => (await get(phone.open("child"), "b")) === "2");
    expect([recovered.system.memberName(phone.self), await get(phone.open("child"), "a")]).toEqual([
      "Ann (phone)",
      "1",
    ]);
    expect(hosting.warnings).toEqual([]);
  });

  it("counts the keeper's receipt as a second copy, and gives it no digest", async () => {
    await using hosting = new Hosting();
    const keeper = hosting.keeper();
    const ann = await hosting.node("ann");
    const root = await createTeam(ann, hosting.token());
    await putFile(ann, root, "file", CONTENT);
    const shortfall = (holders: readonly unknown[]): number => Math.max(0, 2 - holders.length);
    const [waited] = await ann.custody.wait(root, { shortfall, scope: "family", timeoutMs: 60_000 });
    expect(waited).toMatchObject({ short: undefined, holders: [ann.self, ...ann.keepersOf(root)] });
    expect(await ann.sync(root)).toMatchObject([{ same: true, error: "" }]);
    const sent: unknown[] = [];
    const session = { store: root, peer: ann.keepersOf(root)[0], send: (frame: unknown) => sent.push(frame) };
    digests(session as never).receive.digestRequest!({});
    expect(sent).toMatchObject([{ digest: { stateDigest: new Uint8Array(32), partial: true } }]);
    expect(Buffer.concat(hosting.overheard).includes(Buffer.from(root.state!.digest()))).toBe(false);

    // That copy is then destroyed, and the keeper's is enough.
    const link = ann.link(root);
    expect(await ann.forget(ann.entryOf(root), { force: false })).toEqual([]);
    await keeper.close();
    hosting.keeper();
    expect(equalBytes(await getFile(ann, await redeem(ann, link), "file"), CONTENT)).toBe(true);
  });

  it("moves to another keeper, with the files that only the old one had", async () => {
    await using hosting = new Hosting();
    const old = hosting.keeper();
    hosting.keeper("next");
    const [ann, ben] = [await hosting.node("ann"), await hosting.node("ben")];
    const root = await createTeam(ann, hosting.token());
    const bens = await redeem(ben, await invite(ann, root));
    await putFile(ben, bens, "file", CONTENT);
    await kept(ben, bens);
    await ben.close();
    await ann.sync(root);

    const keepers = await ann.keepers();
    const [first] = ann.keepersOf(root);
    const second = await keepers.add(root, { token: hosting.token({}, { keeper: "next" }) });
    expect(await keepers.remove(root, first!)).toEqual({ isTold: true });
    expect(ann.keepersOf(root)).toEqual([second]);
    const token = await invite(ann, root);
    await kept(ann, root);
    await ann.close();

    // A thief may have removed it, so it waits.
    await hosting.hurry(IDLE_MS, () => old.figures().openTeamCount === 0);
    await old.sweep();
    expect(old.figures().teamCount).toBe(1);
    hosting.aheadMs = 31 * DAY_MS;
    await old.sweep();
    expect(old.figures().teamCount).toBe(0);
    hosting.aheadMs = 0;
    await old.close();

    const cara = await hosting.node("cara");
    expect(equalBytes(await getFile(cara, await redeem(cara, token), "file"), CONTENT)).toBe(true);
  });

  it("refuses to remove a keeper that is offline and alone has a file", async () => {
    await using hosting = new Hosting();
    const keeper = hosting.keeper();
    const [ann, ben] = [await hosting.node("ann"), await hosting.node("ben")];
    const root = await createTeam(ann, hosting.token());
    const bens = await redeem(ben, await invite(ann, root));
    await putFile(ben, bens, "file", CONTENT);
    await kept(ben, bens);
    await ben.close();
    await ann.sync(root);
    await (await ann.keepers()).status(root);
    await keeper.close();
    const [keepers, [identity]] = [await ann.keepers(), ann.keepersOf(root)];
    await expect(keepers.remove(root, identity!)).rejects.toThrow(/only the keeper may hold .*file/);
    expect(await keepers.remove(root, identity!, { force: true })).toEqual({ isTold: false });
  });

  it("follows checkpoints, serves their snapshots, and frees the files that they do not list", async () => {
    await using hosting = new Hosting();
    let keeper = hosting.keeper();
    const ann = await hosting.node("ann");
    const root = await createTeam(ann, hosting.token());
    let child = await createChild(ann, root, "child", DAY_MS);
    await put(child, "key-that-stays", "value-that-stays");
    await putFile(ann, child, "stays", CONTENT);
    await putFile(ann, child, "goes", CONTENT);
    await kept(ann, root);
    await child.call("delete", { key: utf8("goes") });
    const usedBytes = keeper.figures().usedBytes;

    hosting.aheadMs = 8 * DAY_MS;
    child = await ann.pruning.prune(child, { isErasure: true });
    await eventually(async () => (await ann.sync(child))[0]!.same);
    await putFile(ann, child, "later", utf8("later"));
    await kept(ann, root);
    expect(keeper.figures().usedBytes).toBeGreaterThan(2 * CONTENT.length);
    hosting.aheadMs = 10 * DAY_MS;
    const token = await invite(ann, root);
    await ann.close();
    await keeper.close();

    keeper = hosting.keeper();
    const ben = await hosting.node("ben");
    await redeem(ben, token);
    await eventually(async () => (await get(ben.open("child"), "key-that-stays")) === "value-that-stays");
    expect(ben.open("child").history.snapshot).toBeDefined();
    await hosting.hurry(TICK_MS, () => keeper.figures().usedBytes < usedBytes - CONTENT.length / 2);
    expect(equalBytes(await getFile(ben, ben.open("child"), "stays"), CONTENT)).toBe(true);
    expect(await getFile(ben, ben.open("child"), "later")).toEqual(utf8("later"));
    expect(hosting.leaked(["that-stays"])).toEqual([]);
    expect(hosting.warnings).toEqual([]);
  });

  it("has another admin prune, if the checkpointer stays away for a further window", async () => {
    await using hosting = new Hosting();
    hosting.keeper();
    const [ann, ben] = [await hosting.node("ann"), await hosting.node("ben")];
    const root = await createTeam(ann, hosting.token());
    await createChild(ann, root, "child", 1_000);
    await redeem(ben, await invite(ann, root, Role.ADMIN));
    await kept(ann, root);
    await ann.close();
    await eventually(() => put(ben.open("child"), "a", new Uint8Array(100_000)));
    await eventually(() => ben.open("child").history.snapshot !== undefined);
    expect(hosting.warnings).toEqual([]);
  });

  it("lets newcomers and members dial a keeper's name inside a private network", async () => {
    await using hosting = new Hosting();
    hosting.keeper();
    hosting.keeper("second");
    const ann = await hosting.node("ann");
    const root = await createTeam(ann, hosting.token());
    const [token, link] = [await invite(ann, root), ann.link(root)];
    await (await ann.keepers()).add(root, { token: hosting.token({}, { keeper: "second" }) });
    const keepers = ann.keepersOf(root).map(toHex);
    await kept(ann, root);
    await ann.close();

    const { network } = hosting;
    const [transportOf, scopes] = [network.transport.bind(network), new Map<string, string | undefined>()];
    network.transport = (self) => {
      const transport = transportOf(self);
      const open = transport.open.bind(transport);
      transport.open = (peer, protocol, how) => {
        // Later dials use the connection of the first.
        const pair = toHex(self) + toHex(peer);
        if (keepers.includes(toHex(peer)) && !scopes.has(pair)) scopes.set(pair, how?.nameScope);
        return open(peer, protocol, how);
      };
      return transport;
    };
    const ben = await hosting.node("ben");
    const bens = await redeem(ben, token);
    await eventually(() => ben.livePeers(bens).length === 2);
    rmSync(hosting.directoryOf("ann"), { recursive: true });
    await redeem(await hosting.node("ann"), link);
    expect(new Set(scopes.values())).toEqual(new Set(["private"]));
  });

  it("takes no file from a reader", async () => {
    await using hosting = new Hosting();
    hosting.keeper();
    const [ann, ben] = [await hosting.node("ann"), await hosting.node("ben")];
    const root = await createTeam(ann, hosting.token());
    const bens = await redeem(ben, await invite(ann, root, Role.READER));
    await ben.sync(bens);
    const file = { hash: new Uint8Array(32), size: 1n };
    const { copies } = await ben.files!.of(bens);
    expect((await copies.ask(ann.keepersOf(root)[0]!, [file], { keep: true })).unfit).toEqual([file]);
  });

  it("lets only admins of encrypted stores add one", async () => {
    await using hosting = new Hosting();
    hosting.keeper();
    const [ann, ben] = [await hosting.node("ann"), await hosting.node("ben")];
    const plain = (await ann.createStore({ name: "plain", type: "", parent: undefined })).store!;
    await expect((await ann.keepers()).add(plain, { token: hosting.token() })).rejects.toThrow(
      /only encrypted stores/,
    );
    const bens = await redeem(ben, await invite(ann, await createTeam(ann, hosting.token()), Role.WRITER));
    await expect((await ben.keepers()).add(bens, { token: hosting.token() })).rejects.toThrow(/admin/);
  });

  it("gets the files of one keeper to a second one through an admin", async () => {
    await using hosting = new Hosting();
    const first = hosting.keeper();
    hosting.keeper("second");
    const [ann, ben] = [await hosting.node("ann"), await hosting.node("ben")];
    const root = await createTeam(ann, hosting.token());
    const bens = await redeem(ben, await invite(ann, root));
    await putFile(ben, bens, "file", CONTENT);
    await kept(ben, bens);
    await ben.close();
    await ann.sync(root);

    await (await ann.keepers()).add(root, { token: hosting.token({}, { keeper: "second" }) });
    const token = await invite(ann, root);
    await kept(ann, root);
    await Promise.all([ann.close(), first.close()]);
    const cara = await hosting.node("cara");
    expect(equalBytes(await getFile(cara, await redeem(cara, token), "file"), CONTENT)).toBe(true);
  });
});
