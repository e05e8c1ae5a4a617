/** The export and import of an identity, beside a running process and in a terminal. */
import { existsSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import {
  expectRefusal,
  LATTICE,
  newNode,
  startNode,
  temporaryDirectory,
  type Daemon,
} from "../harness/daemons/index.ts";
import { hasTmux, Screen } from "./tmux.ts";

const EXPORT = ["node", "identity", "export"];
const IMPORT = ["node", "identity", "import"];

async function keyOf(node: Daemon): Promise<string> {
  return (await node.json<{ public_key: string }>("node", "status")).public_key;
}

function newFile(): string {
  return join(temporaryDirectory(), "id.txt");
}

it("an import is rejected if the node is running, an identity exists or the passphrase is wrong", async () => {
  const node = await startNode();
  const file = newFile();
  const sealing = newNode({
    directory: node.dataDirectory,
    env: { LATTICE_PASSPHRASE: "four words of mine" },
  });
  await sealing.answer(...EXPORT, file);
  expect(statSync(file).mode & 0o777).toBe(0o600);
  expect(readFileSync(file, "utf8")).not.toContain(
    readFileSync(join(node.dataDirectory, "identity.key")).toString("hex"),
  );

  const importing = [...IMPORT, file];
  expectRefusal(await sealing.run(importing), "is in use by process", `${node.pid}`, "--data");
  await node.stop();
  expectRefusal(await sealing.run(importing), "has the identity", "already", "--data");

  const fresh = join(temporaryDirectory(), "data");
  expectRefusal(
    await newNode({ directory: fresh }).run(importing),
    "--passphrase-file",
    "LATTICE_PASSPHRASE",
  );
  const wrong = newNode({ directory: fresh, env: { LATTICE_PASSPHRASE: "four words of yours" } });
  expectRefusal(await wrong.run(importing), "the passphrase is wrong");
  expect(existsSync(fresh)).toBe(false);

  const right = newNode({ directory: fresh, env: { LATTICE_PASSPHRASE: "four words of mine" } });
  expect((await right.run(["--embedded", ...importing])).code).toBe(0);
  expect(readFileSync(join(fresh, "identity.key"))).toEqual(
    readFileSync(join(node.dataDirectory, "identity.key")),
  );
});

describe.skipIf(!hasTmux)("a passphrase in a terminal (skipped if tmux is not installed)", () => {
  it("is not shown while it is typed", async () => {
    const node = await startNode();
    const file = newFile();
    const command = [
      process.execPath,
      LATTICE,
      "--data",
      node.dataDirectory,
      ...EXPORT,
      file,
      "--passphrase",
    ];
    const screen = new Screen({
      command: ["sh", "-c", '"$0" "$@"; echo "ended with $?"; exec cat', ...command],
      env: { PATH: process.env["PATH"], LANG: "C.UTF-8" },
      columns: 100,
    });
    for (const prompt of ["Passphrase:", "Repeat passphrase:"]) {
      await screen.until((text) => text.endsWith(prompt));
      screen.enter("four words of mine");
    }
    const shown = await screen.until((text) => text.includes("ended with"));
    expect(shown).toBe(`Passphrase:\nRepeat passphrase:\n${await keyOf(node)}\nended with 0`);
    expect(readFileSync(file, "utf8")).toContain("\nsealed seed: ");
  });
});
