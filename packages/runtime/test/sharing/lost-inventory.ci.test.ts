/** The list of a node's stores is deleted, or replaced by an older copy. */
import { execFileSync } from "node:child_process";
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { openMap, openRuntime } from "../../src/index.ts";
import { dataDirectory } from "../data-directories.ts";
import { keysOf, OFFLINE, Program } from "./program.ts";

const REPLACED = { message: expect.stringContaining("was deleted, moved or replaced while in use") };
const LOCAL = { ...OFFLINE, listen: [{ host: "127.0.0.1" }] };

function scene() {
  const cwd = dataDirectory();
  return { folder: join(cwd, "data"), sh: (line: string) => void execFileSync("sh", ["-c", line], { cwd }) };
}

test.each(["rm data/meta.*", "rm data/meta.* && cp empty/meta.* data", "cp empty/meta.* data"])(
  "after %s, a write fails, and so does each start until the list of stores is back",
  async (loss) => {
    const { folder, sh } = scene();
    await (await openRuntime({ dataDirectory: folder, ...LOCAL })).close();
    sh("mkdir empty full && cp data/meta.* empty");
    {
      await using map = await openMap(folder, OFFLINE);
      await map.set("old", "yes");
    }
    sh("cp data/meta.* full");
    const owner = await Program.withMap(folder);
    await owner.run('map.set("later", "")');
    sh(loss);

    await expect(owner.run('map.set("lost", "")')).rejects.toMatchObject(REPLACED);
    await expect(owner.run("map.close()")).rejects.toMatchObject(REPLACED);
    const stores = readdirSync(join(folder, "stores"));
    for (let start = 0; start < 2; start++)
      await expect(openMap(folder, OFFLINE)).rejects.toThrow("meta.db was lost or is an older copy");
    expect(readdirSync(join(folder, "stores"))).toEqual(stores);
    sh("cp full/meta.* data");
    await using map = await openMap(folder, OFFLINE);
    expect(await keysOf(map)).toEqual(["later", "old"]);
  },
);

test("the files of a deleted store, which a crash can leave, do not stop a start", async () => {
  const { folder, sh } = scene();
  {
    await using runtime = await openRuntime({ dataDirectory: folder, ...LOCAL });
    await runtime.client.store.create({ name: "gone" });
  }
  sh("cp -r data/stores left");
  {
    await using runtime = await openRuntime({ dataDirectory: folder, ...LOCAL });
    await runtime.client.store.destroy({ store: "gone" });
    await runtime.client.store.delete({ store: "gone", force: true });
  }
  sh("cp -r left/. data/stores");
  await using runtime = await openRuntime({ dataDirectory: folder, ...LOCAL });
  expect(runtime.node.entries()).toEqual([]);
});
