/** `Notify` and `WatchNotices` between nodes: clocks, rebuilds, modified apps, and what other members see. */
import { decodeOps, syncStores } from "@lattice/kernel";
import { cipherOf, lockedWrites, unlock } from "@lattice/kernel/internal";
import { sealNotice, type NoticeText } from "@lattice/keyring/notices";
import { kvstore } from "@lattice/kvstore";
import { assert, LatticeError, toHex, utf8 } from "@lattice/model";
import type { daemon } from "@lattice/proto";
import { rows } from "@lattice/rows";
import { LEVEL_BASE } from "@lattice/systemstore";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { exportOf, join } from "../../../test/harness/nodes/client-steps.ts";
import type { Device } from "../../../test/harness/nodes/device.ts";
import { Mesh } from "../../../test/harness/nodes/mesh.ts";
import { describeWrite, writeText } from "../src/activity/describe-write.ts";
import { guest, store } from "./team.ts";

const HOUR_MS = 3_600_000;

async function scene({ isEncrypted = false } = {}) {
  const mesh = new Mesh({ types: [rows, kvstore] });
  onTestFinished(() => mesh[Symbol.asyncDispose]());
  await (await mesh.node("ann")).setName("ann");
  const ann = mesh.device("ann");
  await ann.client.store.create({ name: store, ...(isEncrypted && { encrypt: true }) });
  const ben = await guest(mesh);

  const admit = async (name: string, role = "writer"): Promise<Device> => {
    await (await mesh.node(name)).setName(name);
    await join(mesh.device(name), (await ann.client.store.invite({ store, role })).token);
    await mesh.pass(1_000);
    return mesh.device(name);
  };
  /** Seals a notice for Ben without any check, as a modified app would. */
  const sealed = (from: Device, text: NoticeText): Uint8Array =>
    sealNotice(text, {
      root: ann.node.open(store).genesisHash,
      signer: from.machine.signer,
      to: [{ person: ben.self, devices: [ben.self] }],
      nowMs: mesh.clock.now(),
      random: mesh.random,
    });
  /** Writes a row whose key Ben lacks when it arrives. He has the keys of later writes. */
  const writeLocked = async ({ node, self }: Device): Promise<void> => {
    const tables = ben.node.open(store);
    const cipher = cipherOf(tables)!;
    const lacking = [
      vi.spyOn(cipher, "open").mockReturnValue(undefined),
      vi.spyOn(cipher, "isLocked").mockReturnValue(true),
    ];
    await node
      .open(store)
      .state!.call("insert", { table: "tasks", id: toHex(self), fields: "{}", new: true });
    await mesh.until(() =>
      expect(Array.from(lockedWrites(tables), ({ author }) => toHex(author))).toContain(toHex(self)),
    );
    for (const spy of lacking) spy.mockRestore();
  };
  return { mesh, ann, ben, admit, sealed, writeLocked };
}

function heardBy({ client }: Device, request: Partial<daemon.WatchNoticesRequest> = {}): daemon.Notice[] {
  const heard: daemon.Notice[] = [];
  const watch = async (): Promise<void> => {
    for await (const notice of client.store.watchNotices({ store, ...request })) heard.push(notice);
  };
  // The watch fails when its node stops.
  watch().catch(() => undefined);
  return heard;
}

const notify = ({ client }: Device, title: string, name = store) =>
  client.store.notify({ store: name, to: ["ben"], title });
const titlesOf = (heard: readonly daemon.Notice[]): string[] => heard.map(({ title }) => title);

describe("a notice", () => {
  it("keeps its id when its write is redated, and gets the corrected time", async () => {
    const { mesh, ann, ben } = await scene();
    const heard = heardBy(ben);
    ann.clock.jump(HOUR_MS);
    const { id } = await notify(ann, "ahead");
    await mesh.pass(1_000);
    expect(heard).toEqual([]);

    ann.clock.jump(-HOUR_MS);
    await ann.node.noticeClock();
    await mesh.until(() =>
      expect(heard).toMatchObject([{ id, title: "ahead", fromName: "ann", fromDevice: ann.self }]),
    );
    expect(Number(heard[0]!.writtenMs) - mesh.clock.now()).toBeLessThan(1_000);
  });

  it("expires a day after its write", async () => {
    const { mesh, ann, ben } = await scene();
    const heard = heardBy(ben);
    mesh.cut(ann, ben);
    await notify(ann, "old");
    mesh.skip(2 * HOUR_MS);
    await notify(ann, "young");
    mesh.skip(23 * HOUR_MS);
    mesh.heal(ann, ben);
    await mesh.until(() => expect(titlesOf(heard)).toEqual(["young"]));
  });

  it("is in no other member's state, log or export in plain, and in nobody's activity", async () => {
    const { mesh, ann, ben, admit } = await scene();
    const cid = await admit("cid");
    const heard = [ben, cid].map((each) => heardBy(each));
    const viewsOf = async ({ client }: Device) => ({
      changes: (await client.store.activity({ store })).changes,
      digest: (await client.store.digest({ store })).digest,
      schema: (await client.store.status({ store })).schema,
      poisonCount: (await client.store.status({ store })).poisonCount,
    });
    const before = await viewsOf(cid);

    const planted = "zz planted text";
    await ann.client.store.notify({
      store,
      to: ["ben"],
      title: planted,
      body: planted,
      url: `/${planted}`,
      tag: planted,
    });
    await mesh.pass(1_000);

    expect(heard.map(titlesOf)).toEqual([[planted], []]);
    expect(await viewsOf(cid)).toEqual(before);
    const [last] = (await cid.client.store.history({ store, limit: 1 })).intentions;
    expect(last).toMatchObject({ authorName: "ann", summary: "a notice", text: "", note: "" });
    expect(Buffer.concat(await exportOf(cid)).includes(planted)).toBe(false);
    for (const device of [cid, ann]) expect(await device.diskText()).not.toContain(planted);
  });

  it("cannot hide a change that a modified app adds to its write", async () => {
    const { ann, sealed } = await scene();
    const opened = ann.node.open(store);
    await opened.state!.call("insert", { table: "tasks", id: "a", fields: "{}", new: true });
    const { op } = decodeOps(opened.log.at(opened.log.head.wseq).intention)!;
    assert(op.oneofKind === "app", "the last write is the insert");
    const app = { ...op.app, notice: sealed(ann, { title: "x" }) };
    const { intention } = opened.replica.submit({ op: { ...op, app } }, { sign: true });
    expect(writeText(opened, describeWrite(ann.node, opened, intention))).toBe("added tasks/a");
  });

  it("cannot disguise a write that pauses older software", async () => {
    const { ann, sealed } = await scene();
    const app = { schema: LEVEL_BASE + 1, payload: new Uint8Array(0), notice: sealed(ann, { title: "x" }) };
    ann.node.open(store).replica.submit({ op: { oneofKind: "app", app } }, { sign: true });
    const [last] = (await ann.client.store.history({ store, limit: 1 })).intentions;
    expect(last!.summary).toBe("pause nodes with older software");
  });

  it("skips an id whose admission has not arrived, and reaches the others", async () => {
    const { mesh, ann, ben, admit } = await scene();
    mesh.cut(ann, ben);
    await mesh.node("cid");
    mesh.cut(ben, mesh.device("cid"));
    const cid = await admit("cid");
    const heard = heardBy(ann);
    const { warnings } = await ben.client.store.notify({
      store,
      to: [toHex(cid.self), "ann"],
      title: "hello",
    });
    expect(warnings).toEqual([
      expect.stringMatching(/^[\da-f]+.? is not known here as a member, and gets no notice$/),
    ]);
    await expect(ben.client.store.notify({ store, to: ["cid"], title: "x" })).rejects.toThrow(
      "no such member",
    );
    mesh.heal(ann, ben);
    await mesh.until(() => expect(titlesOf(heard)).toEqual(["hello"]));
  });

  it("is heard once if a rebuild makes its write fail after it has reached the log", async () => {
    const { mesh, ann, ben } = await scene();
    const heard = heardBy(ben);
    const opened = ann.node.open(store);
    vi.spyOn(opened, "submitNotice").mockImplementationOnce(async (notice) => {
      await opened.submitNotice(notice);
      await ann.client.store.rebuild({ store });
      throw new LatticeError("closed", "the store is closed");
    });
    await notify(ann, "once");
    await notify(ann, "last");
    await mesh.until(() => expect(titlesOf(heard)).toEqual(["once", "last"]));
  });

  it("is refused in a store without tables", async () => {
    const { ann } = await scene();
    await ann.client.store.create({ name: "map", type: kvstore.type });
    const line = "only a store with tables has notices, and this is a core:kvstore";
    await expect(notify(ann, "x", "map")).rejects.toThrow(line);
    await expect(
      ann.client.store.watchNotices({ store: "map" })[Symbol.asyncIterator]().next(),
    ).rejects.toThrow(line);
  });
});

describe("a watch of notices", () => {
  it("drops what a modified app writes: a foreign url, a copy, a repetition and garbage", async () => {
    const { mesh, ann, ben, admit, sealed } = await scene();
    const cid = await admit("cid");
    const heard = heardBy(ben);
    const byAnn = sealed(ann, { title: "by ann" });
    const byCid = sealed(cid, { title: "by cid" });
    const linked = sealed(cid, { title: "log in", url: "//example.com" });
    for (const notice of [linked, byAnn, utf8("garbage"), new Uint8Array(0), byCid, byCid])
      await cid.node.open(store).submitNotice(notice);
    await mesh.pass(1_000);
    await ann.node.open(store).submitNotice(byAnn);
    await mesh.until(() => expect(titlesOf(heard)).toEqual(["by cid", "by ann"]));
  });

  it("yields no notice of an author who has lost the right to write since", async () => {
    const { mesh, ann, ben, admit } = await scene();
    const cid = await admit("cid");
    const sinceMs = BigInt(Math.floor(mesh.clock.now()));
    await notify(cid, "by a reader of today");
    await mesh.pass(1_000);
    await ann.client.store.setRole({ store, member: "cid", role: "reader" });
    await notify(ann, "by ann");
    await mesh.pass(1_000);
    const heard = heardBy(ben, { sinceMs });
    await mesh.until(() => expect(titlesOf(heard)).toEqual(["by ann"]));
  });

  it("holds a notice back until its author's new role has arrived", async () => {
    const { mesh, ann, ben, admit } = await scene();
    await ann.client.store.create({ name: "app-tables", parent: store, type: rows.type });
    const cid = await admit("cid", "reader");
    const heard = heardBy(ben);
    mesh.cut(ben, ann, cid);
    await ann.client.store.setRole({ store, member: "cid", role: "writer" });
    await mesh.pass(1_000);
    await notify(cid, "promoted");

    for (const [name, titles] of [
      ["app-tables", []],
      [store, ["promoted"]],
    ] as const) {
      await syncStores(cid.node.open(name), ben.node.open(name));
      await mesh.pass(1_000);
      expect(titlesOf(heard)).toEqual(titles);
    }
  });

  it("holds back only the notices of an author whose row is locked", async () => {
    const { mesh, ann, ben, admit, writeLocked } = await scene({ isEncrypted: true });
    const cid = await admit("cid");
    const heard = heardBy(ben);
    await writeLocked(ann);

    await notify(ann, "by ann");
    await mesh.pass(1_000);
    await notify(cid, "by cid");
    await mesh.until(() => expect(titlesOf(heard)).toEqual(["by cid"]));
    await unlock(ben.node.open(store));
    await mesh.until(() => expect(titlesOf(heard)).toEqual(["by cid", "by ann"]));
  });

  it("drops only an author's own notices if too many wait", async () => {
    const { mesh, ann, ben, admit, sealed, writeLocked } = await scene({ isEncrypted: true });
    const cid = await admit("cid");
    const heard = heardBy(ben);
    for (const author of [ann, cid]) await writeLocked(author);

    await notify(ann, "by ann");
    await mesh.pass(1_000);
    const flood = Array.from({ length: 101 }, (_, at) => `by cid ${at}`);
    await Promise.all(flood.map((title) => cid.node.open(store).submitNotice(sealed(cid, { title }))));
    await mesh.pass(1_000);
    await unlock(ben.node.open(store));
    await mesh.until(() => expect(titlesOf(heard)).toEqual(["by ann", ...flood.slice(1)]));
  });

  it("goes on through rebuilds of the tables and of their root, and repeats nothing", async () => {
    const { mesh, ann, ben } = await scene();
    await ann.client.store.create({ name: "app-tables", parent: store, type: rows.type });
    await mesh.pass(1_000);
    const heard = heardBy(ben);
    const sent: string[] = [];
    for (const rebuilt of ["app-tables", store]) {
      sent.push(`before ${rebuilt}`, `during ${rebuilt}`);
      await notify(ann, sent.at(-2)!);
      await mesh.pass(1_000);
      await Promise.all([
        ben.client.store.rebuild({ store: rebuilt }),
        notify(ann, sent.at(-1)!, "app-tables"),
      ]);
      await mesh.until(() => expect(titlesOf(heard)).toEqual(sent));
    }
    await notify(ann, "after");
    await mesh.until(() => expect(titlesOf(heard)).toEqual([...sent, "after"]));
  });
});
