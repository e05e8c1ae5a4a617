/** The rules of pruning.md §5 and §6: the switch to a checkpoint, and what its archive keeps. */
import { kvstore } from "@lattice/kvstore";
import { FUTURE_MS_MAX, LatticeError, sha256 } from "@lattice/model";
import { FakeClock } from "@lattice/testkit";
import { describe, expect, it } from "vitest";
import { partOf } from "../../../../test/harness/part-of.ts";
import { WitnessLog } from "../../src/log/log.ts";
import { unprovenBy } from "../../src/prune/left-behind.ts";
import {
  archivedPart,
  archivesOf,
  copyArchivedSnapshot,
  offerArchive,
  reviewArchive,
} from "../../src/pruning.ts";
import { Copy, forged } from "./copy.ts";

const review = (copy: Copy) =>
  copy.inLastArchive((archive) => reviewArchive(archive, copy.store.log.coverage!.tips()));

describe("a switch", () => {
  it("keeps the state and the uncovered writes, and names its archives in order even if the clock goes back", async () => {
    const ann = await Copy.create("abc");
    const nowMs = ann.device.clock.now();
    await ann.prune({ lastWseq: 3 });
    expect([await ann.keys(), ann.store.log.head.wseq]).toEqual(["abc", 2]);
    for (const ms of [5, -100, 0]) {
      ann.device.clock.jump(ms);
      await ann.prune();
    }
    expect([await ann.keys(), ann.archives.list()]).toEqual([
      "abc",
      [nowMs, nowMs + 5, nowMs + 6, nowMs + 7],
    ]);
  });

  it("goes back to the snapshot of an archive, and takes the later writes from the archives", async () => {
    const type = { ...kvstore, layout: 2 };
    const ann = await Copy.create("a", { type });
    for (const key of "bcd") await (await ann.prune()).put(key);
    const [start, first] = ann.archives.list();
    const copied = async (name: number) => {
      const parts: Uint8Array[] = [];
      const put = async (index: number, part: Uint8Array) => void (parts[index] = part);
      expect(await copyArchivedSnapshot(ann.archives, name, { put, type: ann.store.type })).toEqual(
        sha256(parts[0]!),
      );
      return parts;
    };
    const empty = await copied(start!);
    const earlier = await copied(first!);
    expect(empty).toEqual(await (await Copy.create("", { type })).snapshot());
    ann.archives.remove(start!);
    await expect(ann.switchTo(empty)).rejects.toMatchObject({
      code: "failed-precondition",
      details: { rival: "true" },
    });
    await ann.switchTo(earlier);
    expect([await ann.keys(), ann.store.log.head.wseq, (await review(ann)).hasUnproven]).toEqual([
      "abcd",
      4,
      false,
    ]);
  });

  it("goes back without archives only from a checkpoint that is replaced, and reports the loss of its own writes", async () => {
    const ann = await Copy.create("a");
    const first = await ann.snapshot();
    const second = await (await ann.put("b")).snapshot();
    const other = sha256(first[0]!);
    const own = sha256(second[0]!);
    await (await ann.switchTo(second)).switchTo(first, { replaces: [own] });
    expect([await ann.keys(), ann.lost]).toEqual(["ab", []]);
    await ann.switchTo(second);
    for (const name of ann.archives.list()) ann.archives.remove(name);
    await expect(ann.switchTo(first, { replaces: [other] })).rejects.toMatchObject({
      details: { rival: "true" },
    });
    await ann.switchTo(first, { replaces: [other, own] });
    expect([await ann.keys(), ann.lost]).toEqual([
      "a",
      ["writes of this node were only in the old snapshot"],
    ]);
  });

  it("refuses a snapshot for a store without a window", async () => {
    const ann = await Copy.create("a");
    const parts = await ann.snapshot();
    ann.store = await ann.device.createChild(ann.store.type);
    await expect(ann.switchTo(parts)).rejects.toMatchObject({ code: "invalid-argument" });
  });

  it("refuses a snapshot that it cannot use, and changes nothing", async () => {
    const ann = await Copy.create("a");
    const parts = await ann.snapshot();
    const clockBehindBy = (ms: number) => ({ clock: new FakeClock(ann.device.clock.now() - ms) });
    const damage = new LatticeError("corrupt", "the log is damaged", { details: { table: "witness" } });
    for (const [given, options, code] of [
      [parts, clockBehindBy(FUTURE_MS_MAX + 1), "failed-precondition"],
      [forged(parts, { layout: 2 }), {}, "failed-precondition"],
      [forged(parts, { table: "app/unknown" }), {}, "invalid-argument"],
      [parts, { source: () => Promise.reject(damage) }, "corrupt"],
    ] as const)
      await expect(ann.switchTo(given, options)).rejects.toMatchObject({ code });
    expect([await ann.keys(), ann.archives.list()]).toEqual(["a", []]);
    expect(() => archivesOf(partOf({}))).toThrow(expect.objectContaining({ code: "failed-precondition" }));
    await ann.store.close();
    expect(
      await (
        await ann.switchTo(parts, { ...clockBehindBy(FUTURE_MS_MAX), live: undefined, type: undefined })
      ).keys(),
    ).toBe("a");
  });

  it("waits while this node's unsent writes are dated ahead", async () => {
    const ann = await Copy.create("a");
    const parts = await ann.snapshot();
    ann.device.clock.jump(10 * FUTURE_MS_MAX);
    await ann.put("b");
    ann.device.clock.jump(-10 * FUTURE_MS_MAX);
    await expect(ann.switchTo(parts)).rejects.toMatchObject({ code: "failed-precondition" });
  });
});

describe("an archive", () => {
  it("tells where it begins and ends, and whether it has all that has replaced it", async () => {
    const ann = await Copy.create("a");
    const ben = await ann.copyFor("ben");
    const first = await ann.snapshot();
    const { author, seq, id, timestamp } = ann.store.log.at(2).intention;
    await (await ben.switchTo(first)).put("b");
    expect(await review(ben)).toMatchObject({
      checkpoint: undefined,
      since: 0n,
      coveredTips: [],
      isWhole: true,
    });
    await ben.switchTo(await (await (await ann.pull(ben)).put("c")).snapshot());
    const { tips, ...rest } = await review(ben);
    expect(rest).toMatchObject({
      checkpoint: { snapshot: sha256(first[0]!) },
      since: timestamp,
      coveredTips: [{ author, seq, id }],
      isWhole: false,
    });
    expect(tips.filter(({ isCovered }) => isCovered)).toEqual([{ author, seq, id, isCovered: true }]);
    expect(tips).toHaveLength(2);
  });

  it("has the parts of the snapshot that it begins at, and no others", async () => {
    const ann = await Copy.create("a");
    const parts = await ann.snapshot();
    const partsOfArchive = () =>
      ann.inLastArchive((archive) => [...parts, "beyond"].map((_, index) => archivedPart(archive, index)));
    await ann.switchTo(parts);
    expect(new Set(await partsOfArchive())).toEqual(new Set([undefined]));
    await ann.prune();
    expect(await partsOfArchive()).toEqual([...parts, undefined]);
  });

  it("offers its writes again", async () => {
    const ann = await Copy.create("");
    const ben = await ann.copyFor("ben");
    await (await ann.put("abc", new Uint8Array(40_000))).prune();
    await ann.inLastArchive((archive) => offerArchive(archive, ben.store));
    expect(await ben.keys()).toBe("abc");
  });
});

describe("Ann's disk and its backup have both written after her first write, and her covered writes are", () => {
  const isProven = async (copy: Copy) => !(await review(copy)).hasUnproven;
  async function twins(): Promise<[ann: Copy, backup: Copy]> {
    const ann = await Copy.create("a");
    return [ann, await ann.copyFor("ann")];
  }

  it.each([
    ["proven if each is the end of a span", 9, false, true],
    ["not proven inside a span whose end she lacks", 1, false, false],
    ["proven if she has that end", 1, true, true],
  ])("%s", async (_, spansMax, hasEnd, expected) => {
    const [ann, backup] = await twins();
    const parts = await (await backup.put("bc")).snapshot({ spansMax });
    await ann.put("x");
    if (hasEnd) await ann.pull(backup);
    expect([await isProven(await ann.switchTo(parts)), await ann.keys()]).toEqual([expected, "abcx"]);
  });

  it("not proven if a span hides one, even if she has its end", async () => {
    const [ann, backup] = await twins();
    await ann.put("x");
    const parts = await (await backup.put("bc")).snapshot({ spansMax: 1 });
    await (await ann.pull(backup)).switchTo(parts);
    expect([await isProven(ann), await ann.keys()]).toEqual([false, "abc"]);
  });

  it("not proven if a span hides the write before another span", async () => {
    const [ann, backup] = await twins();
    await ann.put("x");
    await (await backup.put("bc")).prune({ spansMax: 1 });
    await backup.pull(await ann.put("y"));
    expect([await isProven(await ann.switchTo(await backup.snapshot())), await ann.keys()]).toEqual([
      false,
      "abcy",
    ]);
  });

  it("not proven if a span hides one that only an archive has", async () => {
    const [ann, backup] = await twins();
    const rival = await ann.snapshot();
    const ben = await (await ann.copyFor("ben")).put("b");
    await (await ann.switchTo(await ben.snapshot())).put("x");
    // It builds on Ben's write, which none of her logs has.
    expect([await (await ann.switchTo(rival)).keys(), await isProven(ann)]).toEqual(["a", true]);
    await ann.switchTo(await (await backup.put("cd")).snapshot({ spansMax: 1 }));
    expect([await ann.keys(), await isProven(ann)]).toEqual(["acd", false]);
  });

  it("proven through several switches, if need be by an archive", async () => {
    const [ann, backup] = await twins();
    await ann.put("bc");
    const continued = await (await ann.copyFor("ann")).put("d");
    ann.device.clock.advance(60_000);
    await ann.pull(await backup.put("x"));
    const first = await ann.snapshot({ spansMax: 2 });
    expect(await isProven(await ann.switchTo(first))).toBe(true);
    expect(await isProven(await (await ann.pull(continued)).prune({ spansMax: 2 }))).toBe(true);
    expect([await isProven(await ann.switchTo(first)), await ann.keys()]).toEqual([true, "abcdx"]);
  });

  it("proven only by a log that knows the end, and the write if that is in a log, by their ids", async () => {
    const ann = await Copy.create("abcd");
    const [a, b, c, d] = [2, 3, 4, 5].map((wseq) => ann.store.log.at(wseq).intention);
    const other = (await ann.copyFor("ben")).store.author;
    await (await ann.prune({ lastWseq: 4, spansMax: 1 })).prune();
    const claims = [
      [true, a, c, false],
      [true, c, d, true],
      [false, a, c, true],
      [false, a, b, false],
      [false, d, c, false],
      [false, a, { ...d, seq: 9 }, false],
      [false, a, { ...d, author: other }, false],
    ] as const;
    const verdicts = await ann.inLastArchive((archive) =>
      claims.map(
        ([, write, last, isInLog]) =>
          unprovenBy(new WitnessLog(archive), [partOf({ write, last, isInLog })]).length === 0,
      ),
    );
    expect(verdicts).toEqual(claims.map(([expected]) => expected));
  });
});
