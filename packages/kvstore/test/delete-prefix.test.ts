import { LatticeError, utf8 } from "@lattice/model";
import { kvstore } from "@lattice/kvstore";
import type { CommandContext } from "@lattice/store";
import { describe, expect, it } from "vitest";
import { DELETE_STEP_COUNT_MAX } from "../src/limits.ts";
import { inConflict, keys, put, remove, replica, text, type KvReplica } from "./replica.ts";

const prefix = utf8("p/");

async function filled(count: number, keyBytes: number): Promise<KvReplica> {
  const on = replica("a");
  const writes = Array.from({ length: count }, (_, at) => ({ key: utf8(`p/${at}`.padEnd(keyBytes, "x")) }));
  for (let at = 0; at < count; at += 200) await on.methods.batch({ writes: writes.slice(at, at + 200) });
  for (const key of ["p", "p0"]) await put(on, key, "stays");
  return on;
}

describe("deletePrefix", () => {
  it("only counts without `yes`", async () => {
    const on = await filled(3, 4);
    await remove(on, "p/0x");
    const { length } = on.log;
    await expect(on.methods.deletePrefix({ prefix })).rejects.toMatchObject({
      code: "failed-precondition",
      message: 'this would delete 2 keys with the prefix "p/": the option yes continues',
      details: { count: "2" },
    });
    expect(await on.methods.deletePrefix({ prefix: utf8("q") })).toEqual({ count: 0n });
    await expect(on.methods.deletePrefix({ yes: true })).rejects.toThrow("the prefix is empty");
    expect(on.log).toHaveLength(length);
  });

  it.each([
    ["many", DELETE_STEP_COUNT_MAX + 1, 8],
    ["long", 600, 4096],
  ])("takes several writes for %s keys", async (_, count, keyBytes) => {
    const on = await filled(count, keyBytes);
    expect(await on.methods.deletePrefix({ prefix, yes: true })).toEqual({ count: BigInt(count) });
    expect((await on.methods.listKeys({})).keys.map((key) => text(key))).toEqual(["p", "p0"]);
  });

  it("deletes all sides of a conflict", async () => {
    const { alice } = await inConflict("p/k");
    expect(await alice.methods.deletePrefix({ prefix, yes: true })).toEqual({ count: 1n });
    expect(await keys(alice)).toEqual([]);
  });

  it("says how far it got if a later write fails", async () => {
    const on = await filled(DELETE_STEP_COUNT_MAX + 1, 8);
    const context = on.commandContext();
    const { length } = on.log;
    const submit: CommandContext<object>["submit"] = (payload) =>
      on.log.length > length
        ? Promise.reject(new LatticeError("disk-full", "the disk is full"))
        : context.submit(payload);
    const method = kvstore.methods.get("deletePrefix")!;
    if (method.kind !== "command") throw new Error("deletePrefix is a command");
    await expect(method.run({ ...context, submit }, { prefix, yes: true })).rejects.toMatchObject({
      code: "disk-full",
      message: `stopped after deleting ${DELETE_STEP_COUNT_MAX} keys: the disk is full`,
    });
  });
});
