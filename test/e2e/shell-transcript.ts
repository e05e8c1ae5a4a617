import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { delimiter, dirname, join } from "node:path";
import { createInterface } from "node:readline";
import { expect, onTestFailed, onTestFinished } from "vitest";
import { patternOf } from "../docs/console-blocks.ts";
import { temporaryDirectory } from "../harness/daemons/index.ts";

const root = join(import.meta.dirname, "../..");
const DONE = "--- the command is done ---";

/** Runs the first console block of a document in bash, at the root of the repository, and compares the output. */
export async function expectTranscriptOf(document: string): Promise<void> {
  const [, transcript = ""] =
    /^```console\n([^]*?)^```$/m.exec(readFileSync(join(root, document), "utf8")) ?? [];
  const steps = transcript.split(/^\$ /m).slice(1);
  expect(steps).not.toEqual([]);
  const shell = spawn("bash", {
    cwd: root,
    env: {
      ...process.env,
      PATH: `${dirname(process.execPath)}${delimiter}${process.env["PATH"]}`,
      TMPDIR: temporaryDirectory(),
      LATTICE_STORE: "",
    },
    // A process group, so that the nodes can be killed as well.
    detached: true,
    stdio: ["pipe", "pipe", "pipe"],
  });
  let isOver = false;
  const ended = once(shell, "close").finally(() => (isOver = true));
  onTestFinished(async () => {
    if (!isOver) process.kill(-shell.pid!, "SIGKILL");
    await ended;
  });
  let errors = "";
  shell.stderr.setEncoding("utf8").on("data", (text: string) => (errors += text));
  const lines = createInterface({ input: shell.stdout })[Symbol.asyncIterator]();

  // Only interactive shells expand aliases by default.
  shell.stdin.write("shopt -s expand_aliases\n");
  const shown: string[] = [];
  onTestFailed(() => console.error(`${shown.join("\n")}\n${errors}`));
  for (const step of steps) {
    const [command, ...answer] = step.trimEnd().split("\n");
    shell.stdin.write(`${command}\necho '${DONE}'\n`);
    shown.push(`$ ${command}`);
    // Background processes can print before or after the command is done.
    const end = shown.length + answer.length;
    for (let isDone = false; !isDone || shown.length < end;) {
      const { value: line, done } = await lines.next();
      if (done === true) expect.fail(`the shell has ended at: ${command}\n${errors}`);
      if (line === DONE) isDone = true;
      else shown.push(line);
    }
  }
  shell.stdin.end();
  expect(await ended, errors).toEqual([0, null]);
  const actual = shown.join("\n");
  // If the pattern does not match, comparing the texts gives a better message.
  const expected = transcript.trimEnd();
  expect(patternOf(expected).test(actual) ? expected : actual, errors).toBe(expected);
}
