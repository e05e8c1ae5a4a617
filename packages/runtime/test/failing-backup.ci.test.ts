/** A keeper whose backup answers, but is gone or refuses writes. */
import { existsSync, globSync, mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { openRuntime } from "../src/index.ts";
import { keeperToken, openKeeper } from "../src/keeper/index.ts";

const host = "127.0.0.1";
const WARNING = [expect.stringContaining("a restore would undo it")];

/** The account "acme" has two teams, and both are in a generation. */
async function backedUp() {
  const top = mkdtempSync(join(tmpdir(), "lattice-keeper-"));
  onTestFinished(() => rmSync(top, { recursive: true, force: true }));
  const dataDirectory = join(top, "data");
  const backupDirectory = join(top, "backup");
  const listen = [{ host, port: 0 }];
  const keeper = await openKeeper({ dataDirectory, backupDirectory, listen, browsers: false });
  onTestFinished(() => keeper.close());
  await using ann = await openRuntime({ dataDirectory: join(top, "ann"), listen, serve: false });
  for (const store of ["one", "two"]) {
    await ann.client.store.create({ name: store, encrypt: true });
    await ann.client.store.addKeeper({ store, token: keeperToken({ dataDirectory, account: "acme" }) });
  }
  const { generation } = await keeper.backUp();
  return { keeper, backupDirectory, generation: generation! };
}

// Windows cannot rename a folder that has an open file.
it.skipIf(process.platform === "win32")(
  "writes nothing in place of a backup that is gone, and deletes all teams there when it is back",
  async () => {
    const { keeper, backupDirectory } = await backedUp();
    renameSync(backupDirectory, `${backupDirectory}-away`);
    await expect(keeper.backUp()).rejects.toThrow("no longer this keeper's backup");
    expect(await keeper.deleteAccount("acme")).toHaveLength(2);
    expect(await keeper.unfinished("acme")).toEqual(WARNING);
    expect(existsSync(backupDirectory)).toBe(false);

    renameSync(`${backupDirectory}-away`, backupDirectory);
    await keeper.backUp();
    expect(await keeper.unfinished("acme")).toEqual([]);
    expect(globSync(`${backupDirectory}/**/team.json`)).toEqual([]);
  },
);

it("warns of a decision that the backup cannot take, until the next backup brings it there", async () => {
  const { keeper, generation } = await backedUp();
  const obstacle = join(generation, "accounts.json");
  mkdirSync(obstacle);
  await keeper.deleteAccount("acme");
  expect(await keeper.unfinished("acme")).toEqual(WARNING);

  await expect(keeper.backUp()).rejects.toThrow(/^cannot use \S+: [^A-Z]+$/);

  rmSync(obstacle, { recursive: true });
  await keeper.backUp();
  expect(await keeper.unfinished("acme")).toEqual([]);
  expect(readFileSync(obstacle, "utf8")).toContain("acme");
});
