/** The built command refuses input past its limit without reading the rest. It needs `pnpm build`. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { truncateSync, writeFileSync } from "node:fs";
import { open } from "node:fs/promises";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { expect, onTestFinished, test } from "vitest";
import { temporaryDirectory } from "../harness.ts";
import { RealNode } from "../real-node.ts";

const ENTRY = join(import.meta.dirname, "../../dist/lattice.js");
const HEAP_MEGABYTES = 96;
/** Buffers are not in the heap, so the input counts what the command takes. */
const OFFERED_BYTES = 40 << 20;

interface Endless {
  readonly start?: string;
  readonly repeated?: string;
}

async function refusalOf(
  node: RealNode,
  line: string,
  { start = "", repeated = "a" }: Endless = {},
): Promise<string> {
  const command = spawn(
    process.execPath,
    [`--max-old-space-size=${HEAP_MEGABYTES}`, ENTRY, ...line.split(" ")],
    {
      env: { ...process.env, LATTICE_DATA: node.runtime.dataDirectory },
    },
  );
  onTestFinished(() => void command.kill("SIGKILL"));
  const ended = Promise.all([text(command.stderr), once(command, "exit")]);
  // A write fails once the command has stopped reading, which the loop sees.
  command.stdin.on("error", () => {}).write(start);
  const part = Buffer.from(repeated.repeat(1 << 16));
  let takenBytes = 0;
  while (takenBytes < OFFERED_BYTES && !(await new Promise((resolve) => command.stdin.write(part, resolve))))
    takenBytes += part.length;
  command.stdin.end();
  const [errors] = await ended;
  expect([command.exitCode, takenBytes < OFFERED_BYTES], `${line}: ${errors}`).toEqual([1, true]);
  return errors;
}

test("a value, a secret and a script stop at their limits", async () => {
  const node = await RealNode.serving("ann");
  await node.answer("store create main --root --type logstore");
  expect(await refusalOf(node, "append -")).toContain("standard input has more than 8.0 MiB");
  expect(await refusalOf(node, "cluster put k -")).toContain("standard input has more than 32.0 MiB");
  for (const line of ["keeper add -", "node identity import -", "account recover --phrase-file -"])
    expect(await refusalOf(node, line)).toContain("standard input has more than 64.0 KiB");
  for (const endless of [{}, { start: "append '", repeated: "a\n" }, { start: "append ", repeated: "'a'" }])
    expect(await refusalOf(node, "-", endless)).toContain("line 1: the command has more than 8.0 MiB");
  if (process.platform !== "win32")
    for (const line of ["append @/dev/zero", "cluster status --cacert /dev/zero"])
      expect(await refusalOf(node, line)).toContain('"/dev/zero" has more than 8.0 MiB');
  expect(await node.answer("count")).toBe("0");
});

test("a file on standard input is refused by its size", async () => {
  const node = await RealNode.serving("ann");
  await node.answer("team create home");
  const path = join(temporaryDirectory(), "huge");
  writeFileSync(path, "");
  truncateSync(path, 2 ** 30 + 1);
  await using huge = await open(path);
  const command = spawn(process.execPath, [ENTRY, "put", "k", "-"], {
    env: { ...process.env, LATTICE_DATA: node.runtime.dataDirectory },
    stdio: [huge.fd, "ignore", "pipe"],
  });
  onTestFinished(() => void command.kill("SIGKILL"));
  const [errors] = await Promise.all([text(command.stderr!), once(command, "exit")]);
  expect([command.exitCode, errors]).toEqual([1, expect.stringContaining("(1 GiB)")]);
  // The command shares the position in the file, so this shows that it has not read it.
  expect((await huge.read(Buffer.alloc(2))).bytesRead).toBe(2);
});
