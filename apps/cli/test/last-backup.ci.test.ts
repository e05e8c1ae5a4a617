/** Which exports count as a backup. */
import { join } from "node:path";
import { expect, it } from "vitest";
import { temporaryDirectory } from "./harness.ts";
import { RealNode } from "./real-node.ts";

it("counts only a whole export that ran to its end, for all stores in it", async () => {
  await using node = await RealNode.open();
  const { store } = node.client;
  const lastOf = async (name: string): Promise<bigint> => (await store.status({ store: name })).lastBackupMs;
  const full = join(temporaryDirectory(), "full");
  const later = join(temporaryDirectory(), "later");
  await store.create({ name: "main" });
  await store.create({ name: "child", parent: "main" });

  for await (const _ of store.export({ store: "main" })) break;
  await node.run(["store", "export", "-", "--format", "jsonl"]);
  await node.run(["--store", "child", "store", "export", join(temporaryDirectory(), "child")]);
  expect([await lastOf("main"), await lastOf("child")]).toEqual([0n, 0n]);
  expect((await node.run(["store", "status"])).out).not.toContain("backup");

  await node.run(["store", "export", full]);
  const ms = await lastOf("main");
  expect([ms > 0n, await lastOf("child")]).toEqual([true, ms]);
  expect((await node.run(["store", "status"])).out).toMatch(/last.backup +\d{4}-/);

  await store.create({ name: "newer", parent: "main" });
  expect((await node.run(["store", "export", later, "--since", full])).code).toBe(0);
  expect([await lastOf("main"), await lastOf("newer")]).toEqual([ms, 0n]);
});
