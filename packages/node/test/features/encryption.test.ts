import crypto from "node:crypto";
import { syncBuiltinESMExports } from "node:module";
import { createGenesis, type Store } from "@lattice/kernel";
import { cipherOf, lockedWrites, stateOf } from "@lattice/kernel/internal";
import { coveredEnd } from "@lattice/kernel/internal/pruning";
import { kvstore } from "@lattice/kvstore";
import { HybridClock, say, utf8, type FileRef } from "@lattice/model";
import { Role } from "@lattice/systemstore";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { Mesh } from "../../../../test/harness/nodes/mesh.ts";
import {
  allOf,
  createChild,
  createRoot,
  get,
  invite,
  opened,
  put,
  putFile,
  redeem,
  share,
} from "../../../../test/harness/nodes/steps.ts";
import type { Node } from "../../src/index.ts";
import { keyScreen } from "../../src/features/secrecy/encryption/key-screen.ts";
import { keyActor } from "../../src/features/membership/people/actor.ts";
import { exported, imported } from "../backups.ts";
import { derivedGenesis } from "../../src/stores/derived-genesis.ts";

const ENCRYPTED = { isEncrypted: true };
const { signal } = new AbortController();

/** All that a store's log has, as text. */
function logOf({ history }: Store): string {
  return Buffer.concat([...history.local.inIdOrder()].flat().map(({ body }) => body)).toString("latin1");
}

async function pass(from: Store, to: Store): Promise<void> {
  for await (const batch of (await from.history.local.export([])).batches()) await to.ingest(batch);
}

async function readFile(node: Node, store: Store, key: string): Promise<{ text: string; stored: string }> {
  const { file } = (await store.state!.call("get", { key: utf8(key) })) as { file: FileRef };
  const { fetcher } = await node.files!.of(store);
  const all = async (parts: AsyncIterable<Uint8Array>) => Buffer.concat(await allOf(parts)).toString();
  return {
    text: await all(fetcher.read(file, { signal })),
    stored: await all(fetcher.blobsOf(file, { signal })),
  };
}

describe("an encrypted store", () => {
  it("never looks empty if the runtime's cipher fails", async () => {
    await using mesh = new Mesh();
    const ann = await mesh.node("ann");
    const ben = await mesh.node("ben");
    const root = await createRoot(ann, "team", ENCRYPTED);
    await put(root, "key", "value");
    const token = await invite(ann, root);
    const usual = crypto.createDecipheriv;
    const broken = vi.spyOn(crypto, "createDecipheriv").mockImplementation((...given) => {
      if (ben.entries().length > 0) throw new Error("Unknown cipher");
      return usual(...given);
    });
    syncBuiltinESMExports();
    onTestFinished(() => {
      broken.mockRestore();
      syncBuiltinESMExports();
    });
    const reading = redeem(ben, token).then((bens) => get(bens, "key"));
    await expect(reading).rejects.toThrow("this program cannot decrypt the store (Unknown cipher)");
  });

  it("shows members its values and names, has neither in its log, and survives a restart and a rebuild", async () => {
    await using mesh = new Mesh();
    const ann = await mesh.node("ann");
    const ben = await mesh.node("ben");
    await Promise.all([ann.setName("ann-laptop"), ben.setName("ben-laptop")]);
    const root = await createRoot(ann, "secret-team", ENCRYPTED);
    const child = await createChild(ann, root, "secret-child");
    await Promise.all([put(root, "secret-key", "secret-value"), put(child, "secret-key", "in child")]);
    const bens = await share(ann, root, ben);
    expect([await get(bens, "secret-key"), bens.system.levelNow()]).toEqual(["secret-value", 4]);
    await ben.sync(await opened(ben, "secret-child"));
    await ben.sync(bens);
    expect(
      root.system
        .members()
        .map(({ name }) => name)
        .sort(),
    ).toEqual(["ann-laptop", "ben-laptop"]);
    expect(logOf(bens) + logOf(child)).not.toMatch(/secret|laptop|in child/);

    await Promise.all([ann.close(), ben.close()]);
    const again = await mesh.node("ben");
    for (const name of ["secret-team", "secret-child"]) await again.rebuild(again.resolve(name));
    expect(await get(again.open("secret-team"), "secret-key")).toBe("secret-value");
    expect(await get(again.open("secret-child"), "secret-key")).toBe("in child");
    expect(await again.verify(again.open("secret-child"))).toMatchObject({ problems: [] });
    expect(again.warnings().map((line) => say(line))).not.toContainEqual(expect.stringMatching(/key/));
  });

  it("names the author of a write whose key is missing, and shows the write when the key comes", async () => {
    await using mesh = new Mesh();
    const ann = await mesh.node("ann");
    const ben = await mesh.node("ben");
    await ann.setName("ann");
    const root = await createRoot(ann, "team", ENCRYPTED);
    const child = await createChild(ann, root, "child", { windowMs: 1_000 });
    const bens = await share(ann, root, ben, Role.ADMIN);
    const bensChild = await opened(ben, "child");
    await Promise.all([ben.sync(bens), ben.sync(bensChild)]);
    mesh.cut(ann, ben);
    await ann.invite(root, { role: Role.READER, expiresInMs: 0 });
    await put(child, "a", "1");

    await pass(child, bensChild);
    expect(await get(bensChild, "a")).toBeUndefined();
    expect(ben.storeWarnings(bensChild).map((line) => say(line))).toEqual([
      "this node lacks the key for writes of ann: it comes when a member that has it is online; if none has, an admin must remove the author",
    ]);
    await expect(ben.copyStore(bens, { name: "copy" })).rejects.toThrow(/whose key this node lacks/);
    await expect(ben.pruning.prune(bensChild, { isErasure: true, force: true })).rejects.toThrow(
      /lacks the key/,
    );
    const { lastWseq } = await coveredEnd(bensChild, { untilMs: mesh.clock.now() + 60_000 });
    expect(bensChild.log.at(lastWseq + 1).intention).toEqual([...lockedWrites(bensChild)][0]);

    await pass(root, bens);
    await mesh.until(() => ben.storeWarnings(ben.open("child")).length === 0);
    expect(await get(ben.open("child"), "a")).toBe("1");
  });

  it("syncs the root before a child takes a write with an unknown key, once for each key", async () => {
    await using mesh = new Mesh();
    const ann = await mesh.node("ann");
    const ben = await mesh.node("ben");
    const root = await createRoot(ann, "team", ENCRYPTED);
    const child = await createChild(ann, root);
    const bens = await share(ann, root, ben);
    const store = await opened(ben, "child");
    await ben.sync(bens);
    mesh.cut(ann, ben);
    await ann.invite(root, { role: Role.READER, expiresInMs: 0 });
    await put(child, "a", "1");

    let syncCount = 0;
    const syncNow = () => pass(root, bens).then(() => (syncCount += 1));
    const ports = {
      catalog: { rootOf: () => ({ store: bens }) },
      connector: { session: () => ({ syncNow }) },
    };
    const [screen] = keyScreen({ store, peer: ann.self } as never, { ...ports, clock: mesh.clock } as never);
    const bodies = [child.log.at(child.log.head.wseq).intention.body];
    for (const _ of [1, 2]) expect(await screen!.screen!({ bodies, signatures: [] })).toBe(true);
    await pass(child, store);
    expect([syncCount, [...lockedWrites(store)], await get(store, "a")]).toEqual([1, [], "1"]);
  });

  it("applies each write of a root only once at a newcomer, although its key comes last", async () => {
    await using mesh = new Mesh();
    const ann = await mesh.node("ann");
    const ben = await mesh.node("ben");
    const root = await createRoot(ann, "team", ENCRYPTED);
    await Promise.all(Array.from({ length: 600 }, (_, at) => put(root, `${at}`, "v".repeat(1_000))));
    const token = await invite(ann, root);
    let lockedCount = 0;
    for await (const { stage, entry } of ben.join(token))
      if (stage === "admitted")
        entry!.store!.listen({ witnessed: () => (lockedCount += [...lockedWrites(entry!.store!)].length) });
    expect([lockedCount, await get(ben.open("team"), "0")]).toEqual([0, "v".repeat(1_000)]);
  });

  it("gets a key to a member that was admitted while another admin made it", async () => {
    await using mesh = new Mesh();
    const ann = await mesh.node("ann");
    const ben = await mesh.node("ben");
    const cara = await mesh.node("cara");
    const root = await createRoot(ann, "team", ENCRYPTED);
    const bens = await share(ann, root, ben, Role.ADMIN);
    await ben.sync(bens);
    mesh.cut(ben, ann, cara);
    await ben.invite(bens, { role: Role.READER, expiresInMs: 0 });
    await put(bens, "a", "1");
    const caras = await share(ann, root, cara);
    mesh.heal(ben, ann, cara);
    await ann.sync(root);
    await mesh.until(async () => (await cara.sync(caras)).length > 0 && (await get(caras, "a")) === "1");
    expect(caras.status().poisonCount).toBe(0);
  });

  it("gives a newcomer the keys of its invite although the first sync has broken off", async () => {
    await using mesh = new Mesh();
    // Ann never passes keys on, as if only a keeper were online.
    const ann = await mesh.node("ann", {
      extraFeatures: () => ({ onAdmitted: ({ gate }) => gate.set("restored", () => ({ kind: "restored" })) }),
    });
    const ben = await mesh.node("ben");
    const root = await createRoot(ann, "team", ENCRYPTED);
    await put(root, "a", "1");
    const token = await invite(ann, root);
    for await (const { stage } of ben.join(token)) if (stage === "admitted") break;
    const bens = ben.entries()[0]!.store!;
    await ben.sync(bens);
    await mesh.until(() => bens.history.local.ownTip().seq > 0);
    await Promise.all([ann.close(), ben.close()]);
    const again = await mesh.node("ben");
    await again.rebuild(again.resolve("team"));
    expect(await get(again.open("team"), "a")).toBe("1");
  });

  it("waits for no key of a reader", async () => {
    await using mesh = new Mesh();
    const ann = await mesh.node("ann");
    const ben = await mesh.node("ben");
    const root = await createRoot(ann, "team", ENCRYPTED);
    await share(ann, root, ben, Role.READER);
    await ben.close();
    const signer = mesh.signer("ben");
    await keyActor(root, signer, mesh.clock).write([
      { op: { oneofKind: "app", app: { schema: 1, payload: mesh.random.bytes(99) } } },
    ]);
    expect([[...lockedWrites(root)].length, root.state!.isComplete]).toEqual([1, true]);
  });

  it("keeps the keys of a phrase with which a copy was recovered", async () => {
    await using mesh = new Mesh();
    const ann = await mesh.node("ann");
    const phone = await mesh.node("phone");
    const phrase = await ann.people.newPhrase();
    await ann.people.create({ phrase });
    const root = await createRoot(ann, "notes", ENCRYPTED);
    await put(root, "a", "1");
    const link = ann.link(root);
    const backup = await exported(ann);
    await ann.close();
    await imported(phone, backup);
    expect(phone.storeWarnings(phone.entries()[0]!.store!).map((line) => say(line))).toContainEqual(
      expect.stringMatching(/lacks the keys/),
    );
    for await (const _step of phone.join(link, { phrase }));
    await phone.close();
    const again = await mesh.node("phone");
    await again.rebuild(again.resolve("notes"));
    expect(await get(again.open("notes"), "a")).toBe("1");
  });

  it("lets a reader add a device, which reads the past", async () => {
    await using mesh = new Mesh();
    const ann = await mesh.node("ann");
    const ben = await mesh.node("ben");
    const phone = await mesh.node("phone");
    const root = await createRoot(ann, "team", ENCRYPTED);
    await put(root, "a", "1");
    const bens = await share(ann, root, ben, Role.READER);
    await ann.close();
    expect(await get(await redeem(phone, (await ben.people.addDevice(bens)).token), "a")).toBe("1");
  });

  it("has no plain child, and a plain root has no encrypted one", async () => {
    await using mesh = new Mesh();
    const ann = await mesh.node("ann");
    const root = await createRoot(ann, "team", ENCRYPTED);
    const hlc = new HybridClock(mesh.clock);
    const { body, signature } = createGenesis({
      type: kvstore,
      signer: mesh.signer("ann"),
      hlc,
      random: mesh.random,
      parent: root.genesisHash,
    });
    await root.submitSystem({
      oneofKind: "childAdd",
      childAdd: { genesisBody: body, genesisSignature: signature!, alias: "plain" },
    });
    await ann.adoptChildren(root);
    expect(ann.entries()).toHaveLength(1);
    const wanted = { name: "child", type: "", parent: await createRoot(ann), isEncrypted: true };
    await expect(ann.createStore(wanted)).rejects.toThrow(/only if its root is/);
  });

  it("gives admins that are apart the same derived child, under an id that does not confirm its name", async () => {
    await using mesh = new Mesh();
    const ann = await mesh.node("ann");
    const ben = await mesh.node("ben");
    const root = await createRoot(ann, "team", ENCRYPTED);
    const bens = await share(ann, root, ben, Role.ADMIN);
    mesh.cut(ann, ben);
    const ours = await ann.ensureChild({ name: "tasks", type: "", parent: root });
    const theirs = await ben.ensureChild({ name: "tasks", type: "", parent: bens });
    expect([ours.row.id, ours.row.isEncrypted]).toEqual([theirs.row.id, true]);
    const guessed = derivedGenesis({
      parent: root.history.genesis.intention,
      name: "tasks",
      type: ours.store!.type,
      generation: 0,
    });
    expect(guessed.hash).not.toEqual(ours.row.genesisHash);
  });

  it("encrypts presence, also its keys", async () => {
    await using mesh = new Mesh();
    const ann = await mesh.node("ann");
    const ben = await mesh.node("ben");
    const root = await createRoot(ann, "team", ENCRYPTED);
    const bens = await share(ann, root, ben);
    const [ours, theirs] = [root, bens].map((store) => stateOf(store).parts.queryContext.presence);
    const shown = () =>
      theirs!
        .list()
        .map(({ key, value }) => `${key}=${new TextDecoder().decode(value)}`)
        .sort()
        .join();
    await Promise.all([ben.sync(bens), ann.sync(root)]);
    for (const [key, value] of [
      ["secret-a", "1"],
      ["secret-b", "secret"],
      ["secret-a", "2"],
    ])
      ours!.set(key!, utf8(value!));
    await mesh.until(() => shown() === "secret-a=2,secret-b=secret");
    expect(Buffer.concat(bens.presence.all().map(({ body }) => body)).includes("secret")).toBe(false);
    ours!.set("secret-a", undefined);
    await mesh.until(() => shown() === "secret-b=secret");
    expect(() => ours!.set("k", new Uint8Array(8_192))).toThrow(
      "a presence value of 8192 bytes is over the limit of 8130",
    );
  });

  it("refuses a long name for a store, and shortens that of a node", async () => {
    await using mesh = new Mesh();
    const ann = await mesh.node("ann");
    await ann.setName("語".repeat(64));
    await expect(createRoot(ann, "n".repeat(129), ENCRYPTED)).rejects.toThrow(
      /maximum in an encrypted store is 128/,
    );
    const { system } = await createRoot(ann, "n".repeat(128), ENCRYPTED);
    expect([ann.entries().length, system.name().length, system.deviceName(ann.self)]).toEqual([
      1,
      128,
      "語".repeat(42),
    ]);
  });

  it("comes from a copy of a plain one, with its children and files, and a copy of it stays encrypted", async () => {
    await using mesh = new Mesh();
    const ann = await mesh.node("ann");
    const plain = await createRoot(ann, "plain");
    await put(plain, "secret-key", "secret-value");
    await putFile(ann, await createChild(ann, plain), "file", utf8("secret content"));
    const first = await ann.copyStore(plain, { name: "first", isEncrypted: true });
    const second = await ann.copyStore(first.store!, { name: "second" });
    for (const { store, warnings } of [first, second]) {
      expect([await get(store!, "secret-key"), cipherOf(store!) !== undefined, warnings]).toEqual([
        "secret-value",
        true,
        [],
      ]);
      const child = ann.open(`${store!.system.name()}/child`);
      const { text, stored } = await readFile(ann, child, "file");
      expect(text).toBe("secret content");
      expect(logOf(store!) + logOf(child) + stored).not.toMatch(/secret/);
    }
    const back = await ann.copyStore(ann.open("first/child"), { name: "back", parent: plain });
    expect(back.warnings.map((line) => say(line))).toEqual([
      'the copy of "first/child" is not encrypted, like its parent',
    ]);
    expect((await readFile(ann, back.store!, "file")).stored).toMatch(/secret content/);
  });
});
