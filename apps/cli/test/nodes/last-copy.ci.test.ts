/** Commands protect the last copy of a store, and notice a lost file. */
import { randomBytes } from "node:crypto";
import { globSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import {
  expectRefusal,
  IN_PROCESS,
  SharedStore,
  startNode,
  temporaryDirectory,
} from "../../../../test/harness/daemons/index.ts";

const PHOTO_BYTES = 600_000;

async function startNamed(name: string): Promise<SharedStore> {
  const node = await startNode(IN_PROCESS);
  await node.answer("node", "set-name", name);
  return new SharedStore(node, "team");
}

it("the last copy of a child needs --force", async () => {
  const ann = await startNamed("ann");
  const ben = await startNamed("ben");
  await ann.create();
  await ann.admit(ben);
  await ann.answer("store wait all");
  await ann.child.answer("put a 1 --wait 2");
  for (const each of [ann, ben]) await each.answer("store sync-children none");
  await ben.child.answer("store delete --yes");
  expectRefusal(await ann.run("store wait 2 --wait-timeout 1s"), "ben does not keep this store");
  expect(await ann.answer("store status")).toContain('ben does not keep "team/team-child"');
  expectRefusal(await ann.child.run("store delete --yes"), 'some writes in "team/team-child"', "--force");
  expect(await ann.child.answer("get a")).toBe("1");
});

it.each(["a damaged chunk", "no folder"])("verify and the doctor fail with %s", async (damage) => {
  const team = await startNamed("ann");
  await team.create();
  const { node, child } = team;
  const photo = join(temporaryDirectory(), "photo");
  writeFileSync(photo, randomBytes(PHOTO_BYTES));
  await child.answer(`put cat @${photo}`);
  await node.stop();
  const chunks = globSync(join(node.dataDirectory, "stores/*/files/*"));
  const chunk = chunks.find((path) => readFileSync(path).length === PHOTO_BYTES)!;
  if (damage === "no folder") rmSync(join(chunk, ".."), { recursive: true });
  else writeFileSync(chunk, Buffer.alloc(PHOTO_BYTES));
  await node.start();
  for (const command of ["node doctor", "store verify"]) {
    const { code, out } = await team.run(command);
    expect([code, out]).toEqual([1, expect.stringContaining("(cat): damaged or missing")]);
  }
  await child.answer(`put cat @${photo}`);
  await team.answer("store verify");
});
