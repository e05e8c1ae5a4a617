/** The export and import of an identity, beside a running process and in a terminal. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import {
  expectRefusal,
  IN_PROCESS,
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

it("an import is rejected if the node is running or an identity exists", async () => {
  const node = await startNode();
  const file = newFile();
  await node.answer(...EXPORT, file);
  expectRefusal(await node.run([...IMPORT, file]), "is in use by process", `${node.pid}`, "--data");
  await node.stop();
  expectRefusal(await node.run([...IMPORT, file]), "has the identity", "already", "--data");
  await newNode().answer("--embedded", ...IMPORT, file);
});

describe.skipIf(!hasTmux)("a passphrase in a terminal (skipped if tmux is not installed)", () => {
  it("is not shown while it is typed", async () => {
    const node = await startNode(IN_PROCESS);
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
