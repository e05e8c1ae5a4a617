/** A node keeps a phrase that it has drawn until the user has written it down, and no longer. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { Inventory, INVENTORY_TABLES } from "@lattice/node";
import { MemoryStorage } from "@lattice/storage";
import { expect, it } from "vitest";
import { temporaryDirectory } from "../../../../test/harness/temporary-directory.ts";
import { openRuntime } from "../../src/index.ts";
import { secretFilesIn } from "../../src/secret-files.ts";

function filesWith(text: string, directory: string): string[] {
  return readdirSync(directory, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile() && readFileSync(join(entry.parentPath, entry.name)).includes(text))
    .map(({ name }) => name);
}

it("has the phrase after a restart, and in no file once it is confirmed", async () => {
  const dataDirectory = temporaryDirectory();
  const first = await openRuntime({ dataDirectory });
  await first.client.node.createTeam({ name: "flat" });
  const phrase = (await first.node.account()).unsavedPhrase!;
  await first.close();
  expect(filesWith(phrase, dataDirectory)).toEqual(["account-phrase"]);
  expect(readFileSync(join(dataDirectory, "account-phrase"), "utf8")).toBe(phrase);

  const second = await openRuntime({ dataDirectory });
  const account = await second.node.account();
  expect(account.unsavedPhrase).toBe(phrase);
  await account.confirmPhrase(phrase);
  expect(account.unsavedPhrase).toBeUndefined();
  await second.close();
  expect(filesWith(phrase, dataDirectory)).toEqual([]);
});

it("reads and deletes a phrase that release 0.6 has kept as a setting", async () => {
  const storage = new MemoryStorage({ tables: INVENTORY_TABLES });
  await new Inventory(storage).putSetting("account-phrase", "twelve words");
  const inventory = new Inventory(storage, undefined, secretFilesIn(temporaryDirectory()));
  expect(inventory.secret("account-phrase")).toBe("twelve words");
  await inventory.putSecret("account-phrase", "");
  expect(inventory.secret("account-phrase")).toBe("");
});
