/** Nodes whose clocks were wrong and are now right again. */
import { cpSync } from "node:fs";
import { hlcToMs, toHex } from "@lattice/model";
import { Role } from "@lattice/systemstore";
import { FakeClock } from "@lattice/testkit";
import { describe, expect, it } from "vitest";
import { createRoot, eventually, get, join2, Mesh, put, redeem, until } from "../mesh.ts";

const HOUR_MS = 3_600_000;

describe("a node whose clock was an hour ahead", () => {
  it("stays connected, and sends what it wrote meanwhile once the clock is correct", async () => {
    const [hers, his] = [new FakeClock(), new FakeClock()];
    await using mesh = new Mesh();
    const [ann, ben] = [await mesh.node("ann", { clock: hers }), await mesh.node("ben", { clock: his })];
    const notes = await createRoot(ann);
    const copy = await join2(ann, notes, ben);
    // The clock jumps while they are connected and before they compare clocks again.
    hers.jump(HOUR_MS);
    await put(notes, "k", "1");
    await ann.settleTimes(notes);
    expect(ann.storeWarnings(notes)).toEqual([expect.stringContaining("1 hour ahead")]);
    await put(notes, "k", "2");
    await ann.sync(notes);
    expect(await get(copy, "k")).toBeUndefined();
    expect(copy.replica.floating.count).toBe(0);
    hers.jump(-HOUR_MS);
    await put(notes, "k", "3");
    await ann.settleTimes(notes);
    await until([copy], async () => (await get(copy, "k")) === "3");
    expect(hlcToMs(copy.log.head.maxTimestamp) - his.now()).toBeLessThan(1_000);
    expect(toHex(copy.digest())).toBe(toHex(notes.digest()));
    expect(copy.log.forkCount()).toBe(0);
    expect(
      ((await notes.call("inspect", { key: Buffer.from("k") })) as { heads: unknown[] }).heads.length,
    ).toBe(1);
  });

  it("can have created a child of a shared store meanwhile", async () => {
    const [hers, his] = [new FakeClock(), new FakeClock()];
    await using mesh = new Mesh();
    const [ann, ben] = [await mesh.node("ann", { clock: hers }), await mesh.node("ben", { clock: his })];
    const notes = await createRoot(ann);
    const copy = await join2(ann, notes, ben);
    hers.jump(HOUR_MS);
    const child = (await ann.createStore({ name: "child", type: "", parent: notes })).store!;
    for (const store of [notes, child]) await put(store, "k", "v");
    hers.jump(-HOUR_MS);
    await ann.noticeClock();
    await until([copy], async () => (await get(copy, "k")) === "v");
    await eventually(() => ben.entries().length === 2 && ben.entries().every(({ store }) => store));
    const childCopy = ben.open("child");
    await until([childCopy], async () => (await get(childCopy, "k")) === "v");
    expect(toHex(childCopy.digest())).toBe(toHex(child.digest()));
  });

  it("corrects its writes if it was offline, even after a restart", async () => {
    const [hers, his] = [new FakeClock(), new FakeClock()];
    await using mesh = new Mesh();
    const [ann, ben] = [await mesh.node("ann", { clock: hers }), await mesh.node("ben", { clock: his })];
    const notes = await createRoot(ann);
    const child = (await ann.createStore({ name: "child", type: "", parent: notes })).store!;
    const copy = await join2(ann, notes, ben);
    await eventually(
      () => ben.entries().every(({ store }) => store !== undefined) && ben.entries().length === 2,
    );
    const childCopy = ben.open("child");
    await ann.close();
    hers.jump(HOUR_MS);
    const alone = await mesh.node("ann", { clock: hers });
    mesh.network.cut(ann.self, ben.self);
    await put(alone.open("notes"), "k", "v");
    await put(alone.open("child"), "k", "v");
    await alone.close();
    hers.jump(-HOUR_MS);
    mesh.network.heal(ann.self, ben.self);
    const again = await mesh.node("ann", { clock: hers });
    await until(
      [copy, childCopy],
      async () => (await get(copy, "k")) === "v" && (await get(childCopy, "k")) === "v",
    );
    expect(toHex(copy.digest())).toBe(toHex(again.open("notes").digest()));
    expect(child.id).toEqual(childCopy.id);
  });
});

describe("a backup that was made while the clock was a year ahead", () => {
  it.each([
    ["at once", 0],
    ["a year later", 366 * 24 * HOUR_MS],
  ])("is consistent with later writes when it is restored %s", async (_when, laterMs) => {
    const [hers, his] = [new FakeClock(), new FakeClock()];
    await using mesh = new Mesh();
    const [ann, ben] = [await mesh.node("ann", { clock: hers }), await mesh.node("ben", { clock: his })];
    const copy = await join2(ann, await createRoot(ann), ben);
    await ann.close();
    hers.jump(365 * 24 * HOUR_MS);
    mesh.network.cut(ann.self, ben.self);
    const alone = await mesh.node("ann", { clock: hers });
    for (const value of ["1", "2", "3"]) await put(alone.open("notes"), "k", value);
    await alone.close();
    cpSync(mesh.directoryOf("ann"), mesh.directoryOf("backup"), { recursive: true });
    hers.jump(-365 * 24 * HOUR_MS);
    mesh.network.heal(ann.self, ben.self);
    const sender = await mesh.node("ann", { clock: hers });
    await until([copy], async () => (await get(copy, "k")) === "3");
    await put(sender.open("notes"), "k", "4");
    await until([copy], async () => (await get(copy, "k")) === "4");
    await sender.close();

    for (const clock of [hers, his]) clock.jump(laterMs);
    const restored = await mesh.node("backup", { clock: hers });
    const notes = restored.open("notes");
    await until([notes], async () => (await get(notes, "k")) === "4");
    await restored.sync(notes);
    await restored.settleTimes(notes);
    await put(notes, "k", "5");
    await until([copy], async () => (await get(copy, "k")) === "5");
    expect([notes.log.forkCount(), copy.log.forkCount(), copy.replica.floating.count]).toEqual([0, 0, 0]);
    expect(toHex(copy.digest())).toBe(toHex(notes.digest()));
    expect(restored.storeWarnings(notes)).toEqual([]);
  });
});

describe("a new member whose clock is an hour behind", () => {
  it("gets a warning, and receives the store once its clock is correct", async () => {
    const [hers, his] = [new FakeClock(), new FakeClock()];
    his.jump(-HOUR_MS);
    await using mesh = new Mesh();
    const [ann, ben] = [await mesh.node("ann", { clock: hers }), await mesh.node("ben", { clock: his })];
    const notes = await createRoot(ann);
    await put(notes, "k", "v");
    const copy = await join2(ann, notes, ben);
    expect(ben.storeWarnings(copy)).toEqual([expect.stringContaining("1 hour behind")]);
    await expect(put(copy, "k", "his")).rejects.toThrow(
      "this node's clock is 1 hour behind those of other members: correct it to use the store",
    );
    his.jump(HOUR_MS);
    await ann.sync(notes);
    await until([copy], async () => (await get(copy, "k")) === "v");
    await put(copy, "k", "his");
    expect(ben.storeWarnings(copy)).toEqual([]);
  });

  it("gets an error based on held writes if the inviter's version does not send its time", async () => {
    const [hers, his] = [new FakeClock(), new FakeClock()];
    his.jump(-HOUR_MS);
    await using mesh = new Mesh();
    const [ann, ben] = [await mesh.node("ann", { clock: hers }), await mesh.node("ben", { clock: his })];
    const notes = await createRoot(ann);
    const copy = await join2(ann, notes, ben);
    mesh.network.cut(ann.self, ben.self);
    his.advance(2 * 60_000);
    // Release 0.1 sends such intentions.
    await copy.ingest(
      [...notes.log.records({ from: 2 })].map(({ intention, signature }) => ({
        body: intention.body,
        signature,
      })),
    );
    expect(copy.replica.floating.count).toBeGreaterThan(0);
    await expect(put(copy, "k", "his")).rejects.toThrow("dated 58 minutes ahead of its clock");
    his.jump(HOUR_MS);
    await copy.reconsider();
    await put(copy, "k", "his");
  });

  it("is rejected if the store would stay empty for long, and can join later with the same invite", async () => {
    const [hers, his] = [new FakeClock(), new FakeClock()];
    his.jump(-365 * 24 * HOUR_MS);
    await using mesh = new Mesh();
    const [ann, ben] = [await mesh.node("ann", { clock: hers }), await mesh.node("ben", { clock: his })];
    const notes = await createRoot(ann);
    const { token } = await ann.invite(notes, { role: Role.WRITER, expiresInMs: 0 });
    await expect(redeem(ben, token)).rejects.toThrow(
      /begins 1 year after your time: .* an invite to a copy \(store copy\)$/,
    );
    his.jump(365 * 24 * HOUR_MS);
    await redeem(ben, token);
  });
});

describe("a write that was sent with a wrong time", () => {
  it("is not withdrawn, and a warning says how long it delays later writes", async () => {
    const [hers, his] = [new FakeClock(), new FakeClock()];
    await using mesh = new Mesh();
    const [ann, ben] = [await mesh.node("ann", { clock: hers }), await mesh.node("ben", { clock: his })];
    const notes = await createRoot(ann);
    const copy = await join2(ann, notes, ben);
    for (const clock of [hers, his]) clock.jump(HOUR_MS);
    await put(notes, "k", "sent");
    await ann.settleTimes(notes);
    await until([copy], async () => (await get(copy, "k")) === "sent");
    for (const clock of [hers, his]) clock.jump(-HOUR_MS);
    await put(notes, "k", "later");
    await ann.sync(notes);
    await ann.settleTimes(notes);
    expect(ann.storeWarnings(notes)).toEqual([
      "others see what is written here in 55 minutes, since an earlier write is dated 1 hour ahead",
    ]);
    expect(ann.warnings()).toEqual([
      expect.stringContaining("store notes: others see what is written here in"),
    ]);
    expect(await get(copy, "k")).toBe("sent");
    for (const clock of [hers, his]) clock.jump(HOUR_MS);
    await ann.sync(notes);
    await ann.settleTimes(notes);
    await copy.reconsider();
    await until([copy], async () => (await get(copy, "k")) === "later");
    expect(copy.log.forkCount()).toBe(0);
  });
});
