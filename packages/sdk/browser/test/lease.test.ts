import { IDBDatabase, indexedDB } from "fake-indexeddb";
import { expect, it, onTestFinished, vi } from "vitest";
import { resultOf } from "../src/storage/indexed-db.ts";
import { Lease } from "../src/storage/lease.ts";

it("opens one transaction at a time, also after a failed one, and finishes all before it closes", async () => {
  vi.stubGlobal("indexedDB", indexedDB);
  const { lease } = await Lease.take({ database: "turns", tab: "a", term: 0, onLost: () => {} });
  const opened = vi.spyOn(IDBDatabase.prototype, "transaction");
  onTestFinished(() => void vi.restoreAllMocks().unstubAllGlobals());
  const work = [
    lease.write("strict", ({ meta }) => void meta.put(opened.mock.calls.length, "count")),
    lease.write("strict", () => Promise.reject(new Error("broken"))).catch(() => "failed"),
    lease.read(({ meta }) => resultOf(meta.get("count"))),
  ];
  lease.close();
  expect(await Promise.all(work)).toEqual([undefined, "failed", 1]);
});
