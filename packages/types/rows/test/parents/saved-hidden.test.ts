/** The hidden rows across starts, on a real disk. */
import { directoryPlace, openStoreAt, type StorePlace } from "@lattice/kernel";
import { signerFromSeed, systemClock } from "@lattice/model";
import type { SavedParts } from "@lattice/store";
import fc from "fast-check";
import { expect, test, vi } from "vitest";
import * as Y from "yjs";
import { effort } from "../../../../../test/harness/effort.ts";
import { temporaryDirectory } from "../../../../../test/harness/temporary-directory.ts";
import { rows } from "../../src/index.ts";
import { hiddenIn } from "../../src/parents/hidden.ts";
import { RowGraph } from "../../src/parents/row-graph.ts";
import { saveGraphs } from "../../src/parents/saved-graphs.ts";
import { changeOf, DELETE, replica, RESTORE, UPSERT, type Draft } from "../replicas.ts";

const signer = signerFromSeed(new Uint8Array(32).fill(1));
const relations = [{ table: "t", field: "in", parent: "t" }];

async function start(directory: string) {
  const real = directoryPlace(directory);
  let state!: ReturnType<StorePlace["openState"]>;
  const openState: StorePlace["openState"] = (...given) => (state = real.openState(...given));
  const store = await openStoreAt({ place: { ...real, openState }, type: rows, signer, clock: systemClock });
  const range = vi.spyOn(state.table("app/cells"), "range");
  return {
    [Symbol.asyncDispose]: () => store.close(),
    write: (...drafts: Draft[]) =>
      store.methods.writeRelated({
        changes: drafts.map((each) => changeOf({ kind: UPSERT, ...each })),
        relations,
      }),
    /** Without relations, a write also reaches a hidden row, like that of a device that lacks the delete. */
    writeUnrelated: (draft: Draft) =>
      store.methods.write({ changes: [changeOf({ kind: UPSERT, ...draft })] }),
    pushText(id: string) {
      const doc = new Y.Doc();
      doc.getText("text").insert(0, "word");
      return store.methods.pushText({ table: "t", id, field: "body", update: Y.encodeStateAsUpdate(doc) });
    },
    exists: async (id: string) => (await store.methods.get({ table: "t", id })).row !== undefined,
    scanCount: () =>
      range.mock.calls.filter(([given]) => given?.gte?.length === "t\0".length && !given.limit).length,
    /** In the order of a saved column, so that the query itself needs no scan. */
    async ids(used = relations): Promise<string[]> {
      const queries = [{ table: "t", orderBy: ["none"] }];
      for await (const { results } of store.methods.follow({ queries, relations: used }))
        return results[0]!.rows.map(({ id }) => id);
      return [];
    },
    async orphans(): Promise<string[][]> {
      for await (const { orphans } of store.methods.followOrphans({ relations }))
        return orphans.map(({ row, parentId }) => [row!.id, parentId]);
      return [];
    },
    afterScan: () => hiddenIn({ table: (name) => state.table(`app/${name}`) }, relations),
  };
}

test("a start scans for hidden rows only after a write that may have changed them", async () => {
  const directory = temporaryDirectory();
  const run = async (...drafts: Draft[]): Promise<string> => {
    await using app = await start(directory);
    if (drafts.length > 0) await app.write(...drafts);
    return `${(await app.ids()).join("")} ${app.scanCount() > 0 ? "scan" : "saved"}`;
  };
  const child = (id: string, parent: string): Draft => ({ id, fields: { in: parent } });
  expect(await run({ id: "a" }, { id: "b" }, child("c", "a"), child("d", "b"))).toBe("abcd scan");
  expect([await run({ id: "a", kind: DELETE }), await run()]).toEqual(["bd scan", "bd saved"]);
  expect([await run(child("e", "d")), await run()]).toEqual(["bde saved", "bde saved"]);
  expect([await run(child("f", "c")), await run()]).toEqual(["bdef scan", "bdef saved"]);
  {
    await using app = await start(directory);
    expect([await app.orphans(), app.scanCount()]).toEqual([[["f", "a"]], 0]);
  }
  expect([await run({ id: "a", kind: RESTORE }), await run()]).toEqual(["abcdef scan", "abcdef saved"]);
});

test("a cycle that no query has seen yet is reported after a start", async () => {
  const directory = temporaryDirectory();
  {
    await using app = await start(directory);
    await app.write({ id: "a" }, { id: "b", fields: { in: "a" } }, { id: "c" });
    await app.orphans();
    await app.write({ id: "a", fields: { in: "b" } });
    // This links the rows, but does not look for cycles.
    await app.write({ id: "c", kind: DELETE });
    await app.write({ id: "c", kind: RESTORE });
  }
  await using app = await start(directory);
  expect((await app.orphans()).flat().join("")).toBe("abba");
});

test.each([
  { what: "delete", first: DELETE, second: RESTORE, expected: ["a", "c"] },
  { what: "restore", first: RESTORE, second: DELETE, expected: [] },
])("the first $what of a parent pauses in its scan, and no later write overtakes it", async (each) => {
  const directory = temporaryDirectory();
  {
    await using app = await start(directory);
    await app.write({ id: "a" }, { id: "c", fields: { in: "a" } });
    for (let batch = 0; batch < 10; batch++)
      await app.write(...Array.from({ length: 500 }, (_, at) => ({ id: `x${batch}-${at}` })));
    if (each.first === RESTORE) await app.write({ id: "a", kind: DELETE });
    await app.ids();
  }
  await using app = await start(directory);
  const written = Promise.all([
    app.write({ id: "a", kind: each.first }),
    app.write({ id: "a", kind: each.second }),
    app.write({ id: "b" }),
  ]);
  // This fails if it comes before the insertion of its row.
  const pushed = app.pushText("b");
  const isAnsweredFirst = (await app.exists("a")) === (each.first === DELETE) && !(await app.exists("b"));
  const [replies] = await Promise.all([written, pushed]);
  expect(isAnsweredFirst).toBe(true);
  expect(replies.map(({ undo }) => undo.length > 0)).toEqual([true, true, true]);
  const ids = (await app.ids()).filter((id) => !id.startsWith("x"));
  expect(ids).toEqual([...each.expected, "b"].sort());
});

test("hidden rows that one save has left out are stored again by the next", () => {
  const { read } = replica("ann").commandContext();
  const graph = new RowGraph(read, relations);
  const save = (): string[] => {
    const stored: string[] = [];
    const parts = { put: () => String(stored.push("part")) } as unknown as SavedParts;
    Array.from(saveGraphs(new Map([["key", graph]]), parts));
    return stored;
  };
  const findHidden = (): void => {
    while (graph.hidden() === undefined);
  };
  findHidden();
  expect([save(), save()]).toEqual([["part"], []]);
  for (let at = 0; at < 5000; at++) graph.touch({ table: "t", id: `x${at}` });
  expect(save()).toEqual([]);
  findHidden();
  expect(save()).toEqual(["part"]);
});

const id = fc.constantFrom("a", "b", "c", "d", "e", "f");
const step = fc.oneof(
  { weight: 4, arbitrary: fc.record({ id, fields: fc.record({ in: fc.option(id, { freq: 3 }) }) }) },
  { weight: 2, arbitrary: fc.record({ id, kind: fc.constantFrom(DELETE, RESTORE) }) },
  { weight: 6, arbitrary: fc.constantFrom("query" as const, "start" as const) },
);

test("queries give the same rows and orphans as a new scan, across writes and starts", async () => {
  await fc.assert(
    fc.asyncProperty(fc.array(step, { minLength: 60, maxLength: 60 }), async (steps) => {
      const directory = temporaryDirectory();
      let app = await start(directory);
      try {
        await app.write(...Array.from("abcdef", (id) => ({ id })));
        for (const each of steps) {
          if (each === "start") {
            await app[Symbol.asyncDispose]();
            app = await start(directory);
          } else if (each === "query") {
            const { ids, orphans } = app.afterScan();
            const hidden = ids.get("t");
            expect(await app.orphans()).toEqual(Array.from(orphans, ([row, parent]) => [row.id, parent.id]));
            expect(await app.ids()).toEqual((await app.ids([])).filter((id) => hidden?.has(id) !== true));
          } else if (
            app.afterScan().ids.get("t")?.has(each.id) === true &&
            !("kind" in each && each.kind === DELETE)
          )
            await app.writeUnrelated(each);
          else await app.write(each);
        }
      } finally {
        await app[Symbol.asyncDispose]();
      }
    }),
    { numRuns: effort(6, 100) },
  );
});
