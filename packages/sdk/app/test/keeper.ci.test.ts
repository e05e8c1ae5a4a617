import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { folderDevice } from "@lattice/runtime";
import { keeperToken, openKeeper } from "@lattice/runtime/keeper";
import { expect, it, onTestFinished } from "vitest";
import { until } from "../../../../test/harness/until.ts";
import { tracker } from "./tracker.ts";

it("creates an encrypted team with a window, and names the keeper among the holders of a row", async () => {
  const folder = mkdtempSync(join(tmpdir(), "lattice-app-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const dataDirectory = join(folder, "keeper");
  await using keeper = await openKeeper({
    dataDirectory,
    listen: [{ host: "127.0.0.1", port: 0 }],
    browsers: false,
  });
  const device = folderDevice(join(folder, "ann"), { listen: [] });
  const token = keeperToken({ dataDirectory, account: "app" });
  const team = await tracker.create({ name: "Acme", token, keeper: keeper.addresses[0], device });
  try {
    expect([team.name, team.isEncrypted, team.tablesStore.name]).toEqual(["Acme", true, "app-tables"]);
    const id = await team.tables.issues.insert({ title: "Fix the roof" });
    await team.confirmed();
    const holder = { key: keeper.identity, name: `keeper ${keeper.identity.slice(0, 8)}`, isKeeper: true };
    await until(async () => expect((await team.tables.issues.get(id))!.$heldBy).toMatchObject([holder]));
    expect(await team.members.ready()).toHaveLength(1);
    await team.tablesStore.prune();
  } finally {
    await team.close();
  }
});
