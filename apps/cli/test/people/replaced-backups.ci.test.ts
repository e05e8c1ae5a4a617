/** A backup never replaces the only copy of newer writes. */
import { cpSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { systemNodeAccess } from "../../src/node-access.ts";
import { run, temporaryDirectory, type Result } from "../harness.ts";
import { RealNode } from "../real-node.ts";

function embedded(data: string, ...words: string[]): Promise<Result> {
  return run(["--data", data, "--embedded", "--listen", "127.0.0.1", ...words], { access: systemNodeAccess });
}

test("a machine that returns from a snapshot keeps the newer backup, until it has imported that", async () => {
  const folder = temporaryDirectory();
  const now = join(folder, "now");
  const monday = join(folder, "monday");
  const backup = join(folder, "backup");
  await embedded(now, "team", "create", "notes");
  await embedded(now, "account", "phrase", "--save-phrase", join(folder, "paper"));
  cpSync(now, monday, { recursive: true });
  await embedded(now, "put", "tuesday", "2");
  expect((await embedded(now, "account", "backup", backup)).code).toBe(0);
  const file = join(
    backup,
    readdirSync(backup).find((name) => name.startsWith("team"))!,
  );
  const saved = readFileSync(file);
  // Now the machine has as many writes as the backup, so only their ids show what it lacks.
  await embedded(monday, "put", "wednesday", "3");

  for (const words of [
    ["account", "backup", backup],
    ["store", "export", file],
  ]) {
    const { code, err } = await embedded(monday, ...words, "--force");
    expect([code, err]).toEqual([
      1,
      expect.stringMatching(/has writes that this node lacks.*"store import /),
    ]);
    expect(readFileSync(file)).toEqual(saved);
  }
  expect((await embedded(monday, "store", "import", file)).code).toBe(0);
  expect((await embedded(monday, "get", "tuesday")).out).toBe("2\n");
  expect((await embedded(monday, "account", "backup", backup, "--force")).code).toBe(0);
});

test("an export replaces a file with erased writes or destroyed children, and one that is not an export", async () => {
  const ann = await RealNode.serving("ann");
  const file = join(temporaryDirectory(), "home.lattice");
  const replace = `store export ${file} --force`;
  writeFileSync(file, "notes");
  await ann.answer("team create home");
  await ann.answer("store create old");
  await ann.answer("store create older --parent old");
  await ann.answer("put k v --store older");
  await ann.answer("put pin 1234");
  await ann.answer(replace);
  await ann.answer("store erase pin --yes");
  await ann.answer(replace);
  await ann.answer("store destroy old --yes");
  expect(await ann.answer(replace)).toMatch(/^exported/);
});
