import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, it } from "vitest";

const EXAMPLE = join(import.meta.dirname, "../../apps/cli/demo/cluster.ts");

it("the cluster example loses its leader but no writes, and ends with three equal hashes", async () => {
  const { stdout, stderr } = await promisify(execFile)(process.execPath, [EXAMPLE]);
  const hashes = ["n1", "n2", "n3"].map(
    (name) => new RegExp(`^${name} {2}([0-9a-f]{8})$`, "m").exec(stdout)?.[1],
  );
  expect(hashes[0]).toBeDefined();
  expect(new Set(hashes).size).toBe(1);
  expect(stdout).toMatch(
    /is the leader in term \d+\n[^]*, the leader, is killed[^]*is the leader in term \d+\n/,
  );
  expect(stdout).toMatch(/linearizable: \d+ operations/);
  expect(stdout).toMatch(/Equal\.\n$/);
  expect(stderr).toBe("");
});
