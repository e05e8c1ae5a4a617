import { join } from "node:path";
import { kvstore, mapOf } from "@lattice/kvstore";
import { defineOrderedStore, type JsonStateReader, type StoreType } from "@lattice/store";
import { describe, expect, it, onTestFinished } from "vitest";
import { book, seatsWith, type Edition } from "../../../../test/harness/stores/seats.ts";
import { temporaryDirectory } from "../../../../test/harness/temporary-directory.ts";
import { admit, idText, openStore, syncStores, type Store } from "../../src/index.ts";

/** Ann has made the store, and Ben's copy is admitted but still empty. */
async function copies(hers: StoreType, his: StoreType): Promise<{ ann: Store; ben: Store }> {
  const folder = temporaryDirectory();
  const ann = await openStore({ directory: join(folder, "ann"), type: hers });
  const ben = await openStore({ directory: join(folder, "ben"), type: his, copyOf: ann });
  onTestFinished(async () => void (await Promise.all([ann.close(), ben.close()])));
  await admit(ann, ben.author);
  return { ann, ben };
}

describe("syncStores", () => {
  it.each<[string, Edition, number]>([
    ["a changed limit", { limit: 2 }, 1],
    ["another layout with other refusals", { layout: 2, limit: 2 }, 2],
    ["another layout with equal refusals and another value", { layout: 2, factor: 2 }, 2],
    ["another constant in read", { shownFactor: 2 }, 1],
    ["another layout whose queries cannot be compared", { layout: 2, hasQuery: true }, 2],
  ])("throws for %s, and still exchanges the writes", async (_, edition, layout) => {
    const { ann, ben } = await copies(seatsWith(), seatsWith(edition));
    await book(ann, 3);
    await expect(syncStores(ann, ben)).rejects.toMatchObject({
      code: "failed-precondition",
      message:
        `the copy of ${idText(ben.author)}: it has the same writes but a different state (test:seats is version 1 ` +
        `with layout 1 here, and version 1 with layout ${layout} there): open both with the same code`,
    });
    expect(ben.history.fingerprint()).toEqual(ann.history.fingerprint());
    expect([ann.gate.blocks(), ben.gate.blocks()]).toEqual([[], []]);
  });

  it("throws for another constant in a query", async () => {
    const { ann, ben } = await copies(seatsWith({ askedFactor: 1 }), seatsWith({ askedFactor: 2 }));
    await book(ann, 3);
    await expect(syncStores(ann, ben)).rejects.toThrow("a different state");
  });

  it("throws if two layouts show the same value, but refuse different writes", async () => {
    const { ann, ben } = await copies(
      seatsWith({ factor: 0 }),
      seatsWith({ factor: 0, layout: 2, limit: 2 }),
    );
    await book(ann, 3);
    await expect(syncStores(ann, ben)).rejects.toThrow("a different state");
  });

  it.each<[string, StoreType]>([
    ["other code that has judged all writes alike", seatsWith({ limit: 5 })],
    ["another layout with the same results", seatsWith({ layout: 2 })],
    ["a further query", seatsWith({ askedFactor: 2 })],
    [
      "another text with the same results",
      defineOrderedStore({
        ...seatsWith().json.definition,
        read: (s: JsonStateReader) => s.entries()[0]?.[1],
      } as never),
    ],
    ["a later version with another read", defineOrderedStore({ previous: seatsWith(), read: () => "new" })],
    ["a further table that is still empty", { ...seatsWith(), tables: [...seatsWith().tables, "more"] }],
  ])("accepts %s", async (_, type) => {
    const { ann, ben } = await copies(seatsWith(), type);
    for (const count of [3, 10]) await book(ann, count);
    await syncStores(ann, ben);
    expect(ann.state!.summaries.compare(ben.state!.summaries.own([ann.state!.summaries.code]))).toBe("same");
  });

  it("accepts a built-in type in two layouts", async () => {
    const { ann, ben } = await copies(kvstore, { ...kvstore, layout: 2, apply: () => [] });
    await mapOf(ann.methods as Store<NonNullable<typeof kvstore.client>>["methods"]).set("k", "v");
    await syncStores(ann, ben);
    expect(ben.state!.digest()).not.toEqual(ann.state!.digest());
  });

  it("accepts a copy that waits for an update", async () => {
    const { ann, ben } = await copies({ ...seatsWith(), schema: 2, schemaOf: () => 2 }, seatsWith());
    await ann.raise({ schema: 2 });
    await book(ann, 3);
    await syncStores(ann, ben);
    expect([ben.gate.check("read")?.kind, ben.state!.summaries.own()]).toEqual(["needs-update", undefined]);
  });
});

it("a state has no summary while it is rebuilt, and the same one afterwards", async () => {
  const { ann } = await copies(seatsWith(), seatsWith());
  await book(ann, 3);
  const { summaries } = ann.state!;
  const before = summaries.own();
  const held = Promise.withResolvers<void>();
  await ann.reproject({ after: held.promise });
  expect([summaries.own(), summaries.compare(before)]).toEqual([undefined, "unknown"]);
  held.resolve();
  await ann.state!.rebuilt();
  expect(summaries.compare(before)).toBe("same");
  await book(ann, 1);
  expect(summaries.compare(before)).toBe("unknown");
});
