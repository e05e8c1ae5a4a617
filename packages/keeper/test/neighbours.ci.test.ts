/** One member, team or account cannot stop the others on a keeper. */
import { say } from "@lattice/model";
import { describe, expect, it, vi } from "vitest";
import { Mesh } from "../../../test/harness/nodes/mesh.ts";
import { createChild, put, share } from "../../../test/harness/nodes/steps.ts";
import { createTeam, kept, keptTeam, TICK_WAIT_MS } from "./kept-team.ts";

const MIB = 1 << 20;
const { signal } = new AbortController();

describe("a full keeper takes a removal", () => {
  it("that comes after more writes than any allowance", async () => {
    await using mesh = new Mesh();
    const { keeper, ann, root } = await keptTeam(mesh, { quotaBytes: MIB });
    const ben = await mesh.node("ben");
    await share(ann, root, ben);
    await ben.close();
    for (let count = 0; count < 12; count++) await put(root, "key", mesh.random.bytes(MIB / 2));
    await mesh.until(() => ann.warnings().some((line) => say(line).includes("quota is full")));
    expect(keeper.figures().usedBytes).toBeLessThan(4 * MIB);
    await ann.roles.remove(root, { member: ben.self, force: true, signal });
    await kept(mesh, ann, root);
    await put(root, "key", mesh.random.bytes(MIB / 2));
    await mesh.until(() => ann.warnings().some((line) => say(line).includes("quota is full")));
  });
});

it("a large team makes room while its record is being saved, and its returns are logged once", async () => {
  await using mesh = new Mesh({ hasKeeperDirectories: true });
  const { site } = mesh.keeper();
  const keeper = mesh.keeper().start({ openStoresMax: 6 });
  const ann = await mesh.node("ann");
  const ben = await mesh.node("ben");
  const large = await createTeam(ann, mesh.keeper().token({ account: "large" }));
  for (const name of "abcd") await createChild(ann, large, name);
  await kept(mesh, ann, large);
  const slowWrite = Promise.withResolvers<void>();
  const writes = vi.fn<() => Promise<void>>(() => slowWrite.promise);
  site.delayNextRecord(writes);
  await mesh.until(() => expect(writes).toHaveBeenCalled(), TICK_WAIT_MS);
  try {
    await kept(mesh, ben, await createTeam(ben, mesh.keeper().token({ account: "small" })));
    // It still runs, but takes no further store.
    await createChild(ann, large, "late");
    await ann.sync(large);
  } finally {
    slowWrite.resolve();
  }
  await mesh.until(() => keeper.figures().failedOpeningCount > 5, TICK_WAIT_MS);
  expect(new Set((await site.records()).map(({ stores }) => stores.length))).toEqual(new Set([1, 5]));
  expect(mesh.warnings).toEqual([expect.stringContaining("too many teams are active")]);
});
