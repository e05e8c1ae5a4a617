import { cipherOf, lockedWrites } from "@lattice/kernel/internal";
import { CHUNK_BYTES, equalBytes, toHex, utf8 } from "@lattice/model";
import type { NodeOptions } from "@lattice/node";
import { digests } from "@lattice/sync";
import { Role } from "@lattice/systemstore";
import { describe, expect, it } from "vitest";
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
import { createTeam, DAY_MS, fileBytesOn, IDLE_WAIT_MS, kept, keptTeam, TICK_WAIT_MS } from "./kept-team.ts";

const CONTENT = utf8("the content of a file. ".repeat(CHUNK_BYTES / 16));

describe("a team with only a keeper online", () => {
  it("lets a newcomer join, read and write, and the keeper sees no name, key, value or content", async () => {
    await using mesh = new Mesh({ hasKeeperDirectories: true });
    const keeper = mesh.keeper().start();
    const ann = await mesh.node("ann");
    await ann.setName("ann-laptop");
    await ann.people.create({ phrase: await ann.people.newPhrase(), name: "Annabel" });
    const root = await createTeam(ann, mesh.keeper().token(), "secret-team");
    const child = await createChild(ann, root, "secret-child");
    await put(root, "key-in-root", "value-in-root");
    await put(child, "key-in-child", "value-in-child");
    await putFile(ann, child, "key-of-file", CONTENT);
    const token = await invite(ann, root);
    await kept(mesh, ann, root);
    await ann.close();

    const ben = await mesh.node("ben");
    await ben.setName("ben-laptop");
    await ben.people.rename("Benedict");
    const bens = await redeem(ben, token);
    expect(token).toMatch(/^lattice2/);
    expect([bens.system.name(), await get(bens, "key-in-root")]).toEqual(["secret-team", "value-in-root"]);
    await mesh.until(async () => (await get(ben.open("secret-child"), "key-in-child")) === "value-in-child");
    expect(equalBytes(await getFile(ben, ben.open("secret-child"), "key-of-file"), CONTENT)).toBe(true);
    await put(ben.open("secret-child"), "key-of-ben", "value-of-ben");
    await kept(mesh, ben, bens);
    await ben.close();

    const back = await mesh.node("ann");
    await mesh.until(async () => (await get(back.open("secret-child"), "key-of-ben")) === "value-of-ben");
    await mesh.until(() => back.open("secret-team").system.personName(ben.self) === "Benedict");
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
    expect(await mesh.keeper().leaked([...secrets, "encrypted:core:kvstore"])).toEqual([
      "encrypted:core:kvstore",
    ]);
    expect(mesh.warnings).toEqual([]);
  });

  it("gives a removed member no key for later writes, even if it gets all of the log", async () => {
    await using mesh = new Mesh();
    const { ann, root } = await keptTeam(mesh);
    const ben = await mesh.node("ben");
    await put(root, "a", "before");
    const bens = await share(ann, root, ben);
    await mesh.until(() => root.system.isMember(ben.self));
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
    await using mesh = new Mesh();
    mesh.keeper().start();
    const ann = await mesh.node("ann");
    const phrase = await ann.people.newPhrase();
    await ann.people.create({ phrase, name: "Ann" });
    const root = await createTeam(ann, mesh.keeper().token());
    await put(await createChild(ann, root), "a", "1");
    const link = ann.link(root);
    await kept(mesh, ann, root);
    await ann.close();

    mesh.device("ann").loseDisk();
    const again = await mesh.node("ann");
    const returned = await redeem(again, link);
    await mesh.until(async () => (await get(again.open("child"), "a")) === "1");
    await mesh.until(() => put(again.open("child"), "b", "2").then(() => true));
    await kept(mesh, again, returned);
    expect(again.open("child").status().forkCount).toBe(0);
    await again.close();

    const phone = await mesh.node("phone");
    await phone.setName("phone");
    const recovered = await redeem(phone, link, phrase);
    await mesh.until(async () => (await get(phone.open("child"), "b")) === "2");
    expect([recovered.system.memberName(phone.self), await get(phone.open("child"), "a")]).toEqual([
      "Ann (phone)",
      "1",
    ]);
    expect(mesh.warnings).toEqual([]);
  });

  it("counts the keeper's receipt as a second copy, and gives it no digest", async () => {
    await using mesh = new Mesh({ hasKeeperDirectories: true });
    const { keeper, ann, root } = await keptTeam(mesh);
    await putFile(ann, root, "file", CONTENT);
    const shortfall = (holders: readonly unknown[]): number => Math.max(0, 2 - holders.length);
    const [waited] = await ann.custody.wait(root, { shortfall, scope: "family", timeoutMs: 60_000 });
    expect(waited).toMatchObject({ short: undefined, holders: [ann.self, ...ann.keepersOf(root)] });
    expect(await ann.sync(root)).toMatchObject([{ same: true, error: "" }]);
    const sent: unknown[] = [];
    const session = { store: root, peer: ann.keepersOf(root)[0], send: (frame: unknown) => sent.push(frame) };
    digests(session as never).receive.digestRequest!({});
    expect(sent).toMatchObject([{ digest: { stateDigest: new Uint8Array(32), partial: true } }]);
    expect(await mesh.keeper().leaked([root.state!.digest()])).toEqual([]);

    // That copy is then destroyed, and the keeper's is enough.
    const link = ann.link(root);
    expect(await ann.forget(ann.entryOf(root), { force: false })).toEqual([]);
    await keeper.close();
    mesh.keeper().start();
    expect(equalBytes(await getFile(ann, await redeem(ann, link), "file"), CONTENT)).toBe(true);
  });

  it("moves to another keeper, with the files that only the old one had", async () => {
    await using mesh = new Mesh();
    const old = mesh.keeper().start();
    mesh.keeper("next").start();
    const ann = await mesh.node("ann");
    const ben = await mesh.node("ben");
    const root = await createTeam(ann, mesh.keeper().token());
    const bens = await share(ann, root, ben);
    await putFile(ben, bens, "file", CONTENT);
    await kept(mesh, ben, bens);
    await ben.close();
    await ann.sync(root);

    const keepers = await ann.keepers();
    const [first] = ann.keepersOf(root);
    const second = await keepers.add(root, { token: mesh.keeper("next").token() });
    await expect(keepers.remove(root, first!)).rejects.toThrow("no other keeper is known to");
    expect(await keepers.remove(root, first!, { force: true })).toMatchObject({ isTold: true });
    expect(ann.keepersOf(root)).toEqual([second]);
    const token = await invite(ann, root);
    await kept(mesh, ann, root);
    await ann.close();

    // A thief may have removed it, so it waits.
    await mesh.until(() => old.figures().openTeamCount === 0, IDLE_WAIT_MS);
    await old.sweep();
    expect(old.figures().teamCount).toBe(1);
    mesh.skip(31 * DAY_MS);
    await old.sweep();
    expect(old.figures().teamCount).toBe(0);
    mesh.skip(-31 * DAY_MS);
    await old.close();

    const cara = await mesh.node("cara");
    expect(equalBytes(await getFile(cara, await redeem(cara, token), "file"), CONTENT)).toBe(true);
  });

  it("refuses to remove a keeper that is offline and alone has a file", async () => {
    await using mesh = new Mesh();
    const { keeper, ann, root } = await keptTeam(mesh);
    const ben = await mesh.node("ben");
    const bens = await share(ann, root, ben);
    await putFile(ben, bens, "file", CONTENT);
    await kept(mesh, ben, bens);
    await ben.close();
    await ann.sync(root);
    await (await ann.keepers()).status(root);
    await keeper.close();
    const keepers = await ann.keepers();
    const [identity] = ann.keepersOf(root);
    await expect(keepers.remove(root, identity!)).rejects.toThrow(/only the keeper may hold .*file/);
    expect(await keepers.remove(root, identity!, { force: true })).toMatchObject({ isTold: false });
  });

  it("follows checkpoints, serves their snapshots, and frees the files that they do not list", async () => {
    await using mesh = new Mesh({ hasKeeperDirectories: true });
    let keeper = mesh.keeper().start();
    const ann = await mesh.node("ann");
    const root = await createTeam(ann, mesh.keeper().token());
    let child = await createChild(ann, root, "child", { windowMs: DAY_MS });
    await put(child, "key-that-stays", "value-that-stays");
    await putFile(ann, child, "stays", CONTENT);
    await putFile(ann, child, "goes", CONTENT);
    await kept(mesh, ann, root);
    await child.state!.call("delete", { key: utf8("goes") });

    mesh.skip(8 * DAY_MS);
    child = await ann.pruning.prune(child, { isErasure: true });
    await mesh.until(async () => (await ann.sync(child))[0]!.same);
    await putFile(ann, child, "later", utf8("later"));
    await kept(mesh, ann, root);
    expect(await fileBytesOn(mesh, root)).toBeGreaterThan(2 * CONTENT.length);
    mesh.skip(2 * DAY_MS);
    // A writer would ask for the files again, which protects them for another week.
    const token = await invite(ann, root, Role.READER);
    await ann.close();
    await keeper.close();

    keeper = mesh.keeper().start();
    const ben = await mesh.node("ben");
    await redeem(ben, token);
    await mesh.until(async () => (await get(ben.open("child"), "key-that-stays")) === "value-that-stays");
    expect(ben.open("child").history.snapshot).toBeDefined();
    await mesh.until(async () => (await fileBytesOn(mesh, root)) < 1.5 * CONTENT.length, TICK_WAIT_MS);
    expect(equalBytes(await getFile(ben, ben.open("child"), "stays"), CONTENT)).toBe(true);
    expect(await getFile(ben, ben.open("child"), "later")).toEqual(utf8("later"));
    expect(await mesh.keeper().leaked(["that-stays"])).toEqual([]);
    expect(mesh.warnings).toEqual([]);
  });

  it("has an invite that was made just after the inviter woke up", async () => {
    await using mesh = new Mesh();
    const { keeper, ann, root } = await keptTeam(mesh);
    const ben = await mesh.node("ben");
    await share(ann, root, ben);
    await kept(mesh, ann, root);
    await ben.close();
    mesh.skip(2 * DAY_MS);
    const token = await invite(ann, root);
    await ann.close();
    // The keeper's clock has jumped too. It trusts that clock again after a start.
    await keeper.close();
    mesh.keeper().start();
    const joined = await redeem(await mesh.node("cat"), token);
    expect(joined.genesisHash).toEqual(root.genesisHash);
  });

  it("has another admin prune, if the checkpointer stays away for a further window", async () => {
    await using mesh = new Mesh();
    const { ann, root } = await keptTeam(mesh);
    const ben = await mesh.node("ben");
    await createChild(ann, root, "child", { windowMs: 1_000 });
    await share(ann, root, ben, Role.ADMIN);
    await kept(mesh, ann, root);
    await ann.close();
    await mesh.until(() => put(ben.open("child"), "a", new Uint8Array(100_000)).then(() => true));
    await mesh.until(() => ben.open("child").history.snapshot !== undefined);
    expect(mesh.warnings).toEqual([]);
  });

  it("lets newcomers and members dial a keeper's name inside a private network", async () => {
    await using mesh = new Mesh();
    mesh.keeper().start();
    mesh.keeper("second").start();
    const ann = await mesh.node("ann");
    const root = await createTeam(ann, mesh.keeper().token());
    const token = await invite(ann, root);
    const link = ann.link(root);
    await (await ann.keepers()).add(root, { token: mesh.keeper("second").token() });
    const keepers = ann.keepersOf(root).map(toHex);
    await kept(mesh, ann, root);
    await ann.close();

    const scopes = new Map<string, string | undefined>();
    const wrap = ({ transport }: NodeOptions): void => {
      const open = transport.open.bind(transport);
      transport.open = (peer, protocol, how) => {
        // Later dials use the connection of the first.
        const pair = toHex(transport.self) + toHex(peer);
        if (keepers.includes(toHex(peer)) && !scopes.has(pair)) scopes.set(pair, how?.nameScope);
        return open(peer, protocol, how);
      };
    };
    const ben = await mesh.node("ben", { wrap });
    const bens = await redeem(ben, token);
    await mesh.until(() => ben.livePeers(bens).length === 2);
    mesh.device("ann").loseDisk();
    await redeem(await mesh.node("ann", { wrap }), link);
    expect(new Set(scopes.values())).toEqual(new Set(["private"]));
  });

  it("takes no file from a reader", async () => {
    await using mesh = new Mesh();
    const { ann, root } = await keptTeam(mesh);
    const ben = await mesh.node("ben");
    const bens = await share(ann, root, ben, Role.READER);
    await ben.sync(bens);
    const file = { hash: new Uint8Array(32), size: 1n };
    const { copies } = await ben.files!.of(bens);
    expect((await copies.ask(ann.keepersOf(root)[0]!, [file], { keep: true })).unfit).toEqual([file]);
  });

  it("lets only admins of encrypted stores add one", async () => {
    await using mesh = new Mesh();
    mesh.keeper().start();
    const ann = await mesh.node("ann");
    const ben = await mesh.node("ben");
    const plain = (await ann.createStore({ name: "plain", type: "", parent: undefined })).store!;
    await expect((await ann.keepers()).add(plain, { token: mesh.keeper().token() })).rejects.toThrow(
      /only encrypted stores/,
    );
    const bens = await redeem(
      ben,
      await invite(ann, await createTeam(ann, mesh.keeper().token()), Role.WRITER),
    );
    await expect((await ben.keepers()).add(bens, { token: mesh.keeper().token() })).rejects.toThrow(/admin/);
  });

  it("gets the files of one keeper to a second one through an admin", async () => {
    await using mesh = new Mesh();
    const first = mesh.keeper().start();
    mesh.keeper("second").start();
    const ann = await mesh.node("ann");
    const ben = await mesh.node("ben");
    const root = await createTeam(ann, mesh.keeper().token());
    const bens = await share(ann, root, ben);
    await putFile(ben, bens, "file", CONTENT);
    await kept(mesh, ben, bens);
    await ben.close();
    await ann.sync(root);

    await (await ann.keepers()).add(root, { token: mesh.keeper("second").token() });
    const token = await invite(ann, root);
    await kept(mesh, ann, root);
    await Promise.all([ann.close(), first.close()]);
    const cara = await mesh.node("cara");
    expect(equalBytes(await getFile(cara, await redeem(cara, token), "file"), CONTENT)).toBe(true);
  });
});
