import { mapOf } from "@lattice/kvstore";
import { hlcToMs, utf8 } from "@lattice/model";
import { describe, expect, it } from "vitest";
import { until } from "../../../test/harness/until.ts";
import { first, get, put, team, type Notes } from "./team.ts";

/** Returns the time of the last write of a key, once the clock has passed it. */
async function timeOf({ client }: Notes, key: string): Promise<number> {
  const ms = hlcToMs((await client.inspect({ key: utf8(key) })).heads[0]!.timestamp);
  await until(() => expect(Date.now()).toBeGreaterThan(ms));
  return ms;
}

describe("the past of a store", () => {
  it("is read and restored through a handle, and the restore reaches the other members", async () => {
    const { ann, ben, settled } = await team("ann", "ben");
    await put(ann, "notes/a", "old");
    const then = new Date(await timeOf(ann, "notes/a"));
    for (const key of ["notes/a", "notes/b", "other"]) await put(ann, key, "new");
    await settled();
    expect(await mapOf(ben.at(then)).get("notes/a")).toBe("old");
    expect(await ben.at(then).count({})).toEqual({ count: 1n });
    const plan = await ben.restore(then, { prefix: "notes/", dryRun: true });
    expect(plan).toMatchObject({ changedCount: 1, deletedCount: 1, undoMs: undefined });
    expect(await get(ben, "notes/a")).toBe("new");
    expect((await ben.restore(then, { prefix: utf8("notes/") })).changes).toEqual(plan.changes);
    await settled();
    expect([await get(ann, "notes/a"), await get(ann, "notes/b"), await get(ann, "other")]).toEqual([
      "old",
      undefined,
      "new",
    ]);
  });

  it("takes no commands or streams, no reader's restore, and no invalid time", async () => {
    const { ann, ben, settled } = await team("ann", "ben");
    await put(ann, "a");
    const then = await timeOf(ann, "a");
    await ann.setRole("ben", "reader");
    await settled();
    const invalid = { code: "invalid-argument" };
    await expect(ann.at(then).put({ key: utf8("b") })).rejects.toMatchObject(invalid);
    await expect(first(ann.at(then).watch({}))).rejects.toMatchObject(invalid);
    await expect(ann.restore(then, { prefix: 1 as never })).rejects.toMatchObject(invalid);
    for (const time of ["2h", new Date("never"), undefined])
      expect(() => ann.at(time as never)).toThrow("the time must be a Date");
    expect(await mapOf(ben.at(then)).get("a")).toBe("v");
    await expect(ben.restore(then)).rejects.toMatchObject({ code: "permission-denied" });
  });
});
