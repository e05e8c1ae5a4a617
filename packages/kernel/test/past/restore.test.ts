import { kvstore } from "@lattice/kvstore";
import { LatticeError, sha256, utf8 } from "@lattice/model";
import { FakeClock, signerNamed } from "@lattice/testkit";
import { describe, expect, it } from "vitest";
import { ann, ben } from "../../../../test/harness/stores/team.ts";
import { START_MS } from "../../../../test/harness/stores/world.ts";
import type { Store } from "../../src/index.ts";
import { Past } from "../../src/internal.ts";
import { at, listed, NOW, textOf, Timeline, type Change } from "./timeline.ts";

async function restore(store: Store, time: number, { prefix = "", dryRun = false } = {}) {
  const report = await new Past().restore(store, { atMs: START_MS + time, prefix: utf8(prefix), dryRun });
  const changes = report.changes.map(
    (each) => `${each.action} ${textOf(each.subject)}${each.hadConflict ? "!" : ""}`,
  );
  return { ...report, changes, missingFiles: report.missingFiles.map(textOf) };
}

function edited(): Timeline {
  const line = new Timeline();
  const first = line.write(ann, 10, ["a/changed", "1"], ["a/gone", "1"], ["a/same", "1"], ["b", "1"]);
  line.write(
    ann,
    20,
    ["a/changed", "2", first],
    ["a/gone", undefined, first],
    ["a/new", "2"],
    ["b", "2", first],
  );
  line.write(ann, 21, ["a/same", "1", first], ["a/brief", undefined]);
  return line;
}

describe("a restore", () => {
  it("writes only what differs, keeps the history, and can be undone", async () => {
    await using store = await edited().open();
    const today = await listed(store.methods);
    const report = await restore(store, 10);
    expect(report.changes).toEqual(["changed a/changed", "added a/gone", "deleted a/new", "changed b"]);
    expect(report.counts).toEqual({ added: 1, changed: 2, deleted: 1, unchanged: 1, "missing-file": 0 });
    expect(await listed(store.methods)).toEqual(["a/changed=1", "a/gone=1", "a/same=1", "b=1"]);
    expect(await listed(at(store, 21))).toEqual(today);
    expect(await restore(store, 10)).toMatchObject({ changes: [], undoMs: undefined });
    // The clock stands still, so no time lies between the two restores.
    expect((await restore(store, report.undoMs! - START_MS)).undoMs).toBeUndefined();
    expect(await listed(store.methods)).toEqual(today);
  });

  it("keeps to its prefix, and writes nothing in a dry run", async () => {
    await using store = await edited().open();
    const { count } = store.history.local.summary();
    const plan = await restore(store, 10, { prefix: "a/", dryRun: true });
    expect(store.history.local.summary().count).toBe(count);
    expect(await restore(store, 10, { prefix: "a/" })).toEqual({ ...plan, undoMs: START_MS + NOW - 1 });
    expect(await listed(store.methods)).toEqual(["a/changed=1", "a/gone=1", "a/same=1", "b=2"]);
  });

  it("writes the shown value of an earlier conflict, ends a later one, and leaves an unchanged one", async () => {
    const line = new Timeline();
    const one = line.write(ann, 10, ["earlier", "ann"], ["later", "ann"], ["still", "ann"]);
    const other = line.write(ben, 11, ["earlier", "ben"], ["still", "ben"]);
    line.write(ben, 20, ["earlier", "settled", one, other], ["later", undefined]);
    await using store = await line.open();
    expect(await restore(store, 11)).toMatchObject({
      changes: ["changed earlier!", "changed later"],
      conflictCount: 1,
    });
    expect(await listed(store.methods)).toEqual(["earlier=ben", "later=ann", "still=ben!"]);
  });

  it("names the files that are gone, and restores the rest", async () => {
    const clock = new FakeClock(START_MS + 10);
    await using store = await new Timeline().open({ clock, writes: [] });
    const fileOf = (name: string) => ({ size: BigInt(name.length), hash: sha256(utf8(name)) });
    store.state!.useFileHolder(async ({ size }) => size === 4n);
    for (const name of ["freed", "kept"]) await store.methods.put({ key: utf8(name), file: fileOf(name) });
    clock.jump(60_000);
    for (const name of ["freed", "kept"]) await store.methods.put({ key: utf8(name), value: utf8("text") });
    expect(await restore(store, 30_000)).toMatchObject({
      changes: ["changed kept"],
      missingFiles: ["freed"],
    });
    expect((await store.methods.get({ key: utf8("kept") })).file).toEqual(fileOf("kept"));
    expect((await store.methods.get({ key: utf8("freed") })).value).toEqual(utf8("text"));
  });

  it("takes several writes for many or large values, and continues after a failure", async () => {
    const line = new Timeline();
    const small = Array.from({ length: 600 }, (_, number): Change => [`k${number}`, "v"]);
    const large = ["x", "y", "z"].map((key): Change => [key, key.repeat(512 << 10)]);
    const written = [small, ...large.map((each) => [each])].map((changes, index) => ({
      changes,
      write: line.write(ann, 10 + index, ...changes),
    }));
    line.write(
      ann,
      20,
      ...written.flatMap(({ changes, write }) => changes.map(([key]): Change => [key, undefined, write])),
    );
    let isBroken = true;
    const restoreOnce: NonNullable<typeof kvstore.past>["restore"] = async function* (context, task) {
      for await (const items of kvstore.past!.restore!(context, task)) {
        yield items;
        if (isBroken) throw new LatticeError("disk-full", "no room");
      }
    };
    await using store = await line.open({ type: { ...kvstore, past: { restore: restoreOnce } } });
    await expect(restore(store, 15)).rejects.toMatchObject({ code: "disk-full", details: { count: "250" } });
    isBroken = false;
    const { counts, changes } = await restore(store, 15);
    expect([counts.added, counts.unchanged, changes.length]).toEqual([353, 250, 200]);
    expect(await listed(store.methods)).toEqual(await listed(at(store, 15)));
  });

  it("needs the role of a writer, and a type that can restore", async () => {
    await using stranger = await edited().open({ signer: signerNamed("stranger") });
    await expect(restore(stranger, 10, { dryRun: true })).rejects.toMatchObject({
      code: "permission-denied",
    });
    await using plain = await edited().open({ type: { ...kvstore, past: undefined } });
    await expect(restore(plain, 10)).rejects.toThrow("a core:kvstore cannot be restored");
  });
});
