/** The built command tells U+FFFD in an argument from invalid bytes. It needs `pnpm build`. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { expect, test } from "vitest";
import { RealNode } from "../real-node.ts";

const ENTRY = join(import.meta.dirname, "../../dist/lattice.js");

test.skipIf(process.platform !== "linux")("an argument may have U+FFFD, but no invalid bytes", async () => {
  const node = await RealNode.serving("ann");
  await node.answer("store create main --root");
  const put = async (octal: string, env: NodeJS.ProcessEnv = {}): Promise<[number | null, string]> => {
    const line = `exec "$0" "$1" put -- k "$(printf '${octal}')"`;
    const command = spawn("/bin/sh", ["-c", line, process.execPath, ENTRY], {
      env: { PATH: process.env["PATH"], LATTICE_DATA: node.runtime.dataDirectory, ...env },
    });
    const [errors] = await Promise.all([text(command.stderr), once(command, "exit")]);
    return [command.exitCode, errors];
  };
  expect(await put(String.raw`a\357\277\275b`)).toEqual([0, ""]);
  expect(await put(String.raw`a\377b`)).toEqual([2, expect.stringContaining("is not valid UTF-8")]);
  expect(await put(String.raw`\357\277\275`, { npm_command: "exec" })).toEqual([
    2,
    expect.stringContaining("in a script"),
  ]);
  expect(await node.answer("get k --hex")).toBe("61efbfbd62");
});
