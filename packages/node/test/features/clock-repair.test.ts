/** Nodes whose clocks were wrong and are now right again. */
import { hlcToMs, say, toHex } from "@lattice/model";
import { describe, expect, it } from "vitest";
import { Mesh } from "../../../../test/harness/nodes/mesh.ts";
import {
  createChild,
  createRoot,
  get,
  invite,
  put,
  redeem,
  share,
} from "../../../../test/harness/nodes/steps.ts";

const HOUR_MS = 3_600_000;

describe("a node whose clock was an hour ahead", () => {
  it("stays connected, and sends what it wrote meanwhile once the clock is correct", async () => {
    await using mesh = new Mesh();
    const hers = mesh.device("ann").clock;
    const ann = await mesh.node("ann");
    const ben = await mesh.node("ben");
    const notes = await createRoot(ann);
    const copy = await share(ann, notes, ben);
    // The clock jumps while they are connected and before they compare clocks again.
    hers.jump(HOUR_MS);
    await put(notes, "k", "1");
    await ann.settleTimes(notes);
    expect(ann.storeWarnings(notes).map((each) => say(each))).toEqual([
      expect.stringContaining("1 hour ahead"),
    ]);
    await put(notes, "k", "2");
    await ann.sync(notes);
    expect(await get(copy, "k")).toBeUndefined();
    expect(copy.replica.floating.count).toBe(0);
    hers.jump(-HOUR_MS);
    await put(notes, "k", "3");
    await ann.settleTimes(notes);
    await mesh.until(async () => (await get(copy, "k")) === "3");
    expect(hlcToMs(copy.log.head.maxTimestamp) - mesh.clock.now()).toBeLessThan(1_000);
    expect(toHex(copy.state!.digest())).toBe(toHex(notes.state!.digest()));
    expect(copy.log.forkCount()).toBe(0);
    expect(
      ((await notes.state!.call("inspect", { key: Buffer.from("k") })) as { heads: unknown[] }).heads.length,
    ).toBe(1);
  });

  it("can have created a child of a shared store meanwhile", async () => {
    await using mesh = new Mesh();
    const hers = mesh.device("ann").clock;
    const ann = await mesh.node("ann");
    const ben = await mesh.node("ben");
    const notes = await createRoot(ann);
    const copy = await share(ann, notes, ben);
    hers.jump(HOUR_MS);
    const child = await createChild(ann, notes);
    for (const store of [notes, child]) await put(store, "k", "v");
    hers.jump(-HOUR_MS);
    await ann.noticeClock();
    await mesh.until(async () => (await get(copy, "k")) === "v");
    await mesh.until(() => ben.entries().length === 2 && ben.entries().every(({ store }) => store));
    const childCopy = ben.open("child");
    await mesh.until(async () => (await get(childCopy, "k")) === "v");
    expect(toHex(childCopy.state!.digest())).toBe(toHex(child.state!.digest()));
  });

  it("corrects its writes if it was offline, even after a restart", async () => {
    await using mesh = new Mesh();
    const hers = mesh.device("ann").clock;
    const ann = await mesh.node("ann");
    const ben = await mesh.node("ben");
    const notes = await createRoot(ann);
    const child = await createChild(ann, notes);
    const copy = await share(ann, notes, ben);
    await mesh.until(
      () => ben.entries().every(({ store }) => store !== undefined) && ben.entries().length === 2,
    );
    const childCopy = ben.open("child");
    await ann.close();
    hers.jump(HOUR_MS);
    const alone = await mesh.node("ann");
    mesh.cut(ann, ben);
    await put(alone.open("notes"), "k", "v");
    await put(alone.open("child"), "k", "v");
    await alone.close();
    hers.jump(-HOUR_MS);
    mesh.heal(ann, ben);
    const again = await mesh.node("ann");
    await mesh.until(async () => (await get(copy, "k")) === "v" && (await get(childCopy, "k")) === "v");
    expect(toHex(copy.state!.digest())).toBe(toHex(again.open("notes").state!.digest()));
    expect(child.id).toEqual(childCopy.id);
  });
});

describe("a backup that was made while the clock was a year ahead", () => {
  it.each([
    ["at once", 0],
    ["a year later", 366 * 24 * HOUR_MS],
  ])("is consistent with later writes when it is restored %s", async (_when, laterMs) => {
    await using mesh = new Mesh();
    const hers = mesh.device("ann").clock;
    const his = mesh.device("ben").clock;
    const ann = await mesh.node("ann");
    const ben = await mesh.node("ben");
    const copy = await share(ann, await createRoot(ann), ben);
    await ann.close();
    hers.jump(365 * 24 * HOUR_MS);
    mesh.cut(ann, ben);
    const alone = await mesh.node("ann");
    for (const value of ["1", "2", "3"]) await put(alone.open("notes"), "k", value);
    await alone.close();
    const backup = mesh.device("ann").disk.image();
    hers.jump(-365 * 24 * HOUR_MS);
    mesh.heal(ann, ben);
    const sender = await mesh.node("ann");
    await mesh.until(async () => (await get(copy, "k")) === "3");
    await put(sender.open("notes"), "k", "4");
    await mesh.until(async () => (await get(copy, "k")) === "4");
    await sender.close();

    for (const clock of [hers, his]) clock.jump(laterMs);
    mesh.device("ann").disk.restore(backup);
    const restored = await mesh.node("ann");
    const notes = restored.open("notes");
    await mesh.until(async () => (await get(notes, "k")) === "4");
    await restored.sync(notes);
    await restored.settleTimes(notes);
    await put(notes, "k", "5");
    await mesh.until(async () => (await get(copy, "k")) === "5");
    expect([notes.log.forkCount(), copy.log.forkCount(), copy.replica.floating.count]).toEqual([0, 0, 0]);
    expect(toHex(copy.state!.digest())).toBe(toHex(notes.state!.digest()));
    expect(restored.storeWarnings(notes)).toEqual([]);
  });
});

describe("a new member whose clock is an hour behind", () => {
  it("gets a warning, and receives the store once its clock is correct", async () => {
    await using mesh = new Mesh();
    const his = mesh.device("ben").clock;
    his.jump(-HOUR_MS);
    const ann = await mesh.node("ann");
    const ben = await mesh.node("ben");
    const notes = await createRoot(ann);
    await put(notes, "k", "v");
    const copy = await share(ann, notes, ben);
    expect(ben.storeWarnings(copy).map((each) => say(each))).toEqual([
      expect.stringContaining("1 hour behind"),
    ]);
    await expect(put(copy, "k", "his")).rejects.toThrow(
      "this node's clock is 1 hour behind those of other members: correct it to use the store",
    );
    his.jump(HOUR_MS);
    await ann.sync(notes);
    await mesh.until(async () => (await get(copy, "k")) === "v", 20_000);
    await put(copy, "k", "his");
    expect(ben.storeWarnings(copy)).toEqual([]);
  });

  it("gets an error based on held writes if the inviter's version does not send its time", async () => {
    await using mesh = new Mesh();
    const his = mesh.device("ben").clock;
    his.jump(-HOUR_MS);
    const ann = await mesh.node("ann");
    const ben = await mesh.node("ben");
    const notes = await createRoot(ann);
    const copy = await share(ann, notes, ben);
    mesh.cut(ann, ben);
    await mesh.pass(2 * 60_000);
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
    await using mesh = new Mesh();
    const his = mesh.device("ben").clock;
    his.jump(-365 * 24 * HOUR_MS);
    const ann = await mesh.node("ann");
    const ben = await mesh.node("ben");
    const notes = await createRoot(ann);
    const token = await invite(ann, notes);
    await expect(redeem(ben, token)).rejects.toThrow(
      /begins 1 year after your time: .* an invite to a copy \(store copy\)$/,
    );
    his.jump(365 * 24 * HOUR_MS);
    await redeem(ben, token);
  });
});

describe("a write that was sent with a wrong time", () => {
  it("is not withdrawn, and a warning says how long it delays later writes", async () => {
    await using mesh = new Mesh();
    const hers = mesh.device("ann").clock;
    const his = mesh.device("ben").clock;
    const ann = await mesh.node("ann");
    const ben = await mesh.node("ben");
    const notes = await createRoot(ann);
    const copy = await share(ann, notes, ben);
    for (const clock of [hers, his]) clock.jump(HOUR_MS);
    await put(notes, "k", "sent");
    await ann.settleTimes(notes);
    await mesh.until(async () => (await get(copy, "k")) === "sent");
    for (const clock of [hers, his]) clock.jump(-HOUR_MS);
    await put(notes, "k", "later");
    await ann.sync(notes);
    await ann.settleTimes(notes);
    expect(ann.storeWarnings(notes).map((each) => say(each))).toEqual([
      "others see what is written here in 55 minutes, since an earlier write is dated 1 hour ahead",
    ]);
    expect(ann.warnings().map((each) => say(each))).toEqual([
      expect.stringContaining("store notes: others see what is written here in"),
    ]);
    expect(await get(copy, "k")).toBe("sent");
    for (const clock of [hers, his]) clock.jump(HOUR_MS);
    await ann.sync(notes);
    await ann.settleTimes(notes);
    await copy.reconsider();
    await mesh.until(async () => (await get(copy, "k")) === "later");
    expect(copy.log.forkCount()).toBe(0);
  });
});
