/** Text that another member has chosen stays text: at the prompt, in advice and on the terminal. */
import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { bashReplacement } from "../../src/completion/bash-line.ts";
import { tokenize } from "../../src/line/tokenizer.ts";
import { COMMAND_WORDING } from "../../src/print/wording.ts";
import { streamConsole } from "../../src/terminal/console.ts";
import { Output } from "../../src/terminal/output.ts";
import { Sink, temporaryDirectory, type Run } from "../harness.ts";
import { RealNode } from "../real-node.ts";

const NAMES = [
  "$(touch${IFS}ran)",
  "`touch ran`",
  "a;b",
  "*",
  "~",
  "=ls",
  "%self",
  "!!",
  "a\\' ; touch ran #\\",
];

async function promptOf(node: RealNode): Promise<Run> {
  const run = node.start(["--color", "never"], { terminal: "full", merge: true });
  await run.output.until((text) => text.includes("> "));
  return run;
}

/** Presses Enter after the keys, and returns everything up to the next prompt. */
async function enter(run: Run, keys: string): Promise<string> {
  const from = run.output.text.length;
  run.input.write(`${keys}\r`);
  await run.output.until((text) => /\n[^\n]*lattice\S*> [^\n]*$/.test(text.slice(from)));
  return run.output.text.slice(from);
}

async function quit(run: Run): Promise<void> {
  run.input.write("quit\r");
  expect(await run.exit).toBe(0);
}

test.for(["sh", "bash", "zsh", "fish"])("advice gives %s exactly the name", (shell, { skip }) => {
  const revoke = COMMAND_WORDING.revoke as (member: string) => string;
  const words = NAMES.map((name) => revoke(name).slice('run "peer revoke '.length, -1)).join(" ");
  expect(tokenize(words)).toEqual(NAMES);
  const home = temporaryDirectory();
  const { stdout, error } = spawnSync(shell, ["-c", `printf '%s\\n' ${words}`], {
    cwd: home,
    env: { PATH: process.env["PATH"], HOME: home },
    encoding: "utf8",
  });
  if (error !== undefined) skip(`${shell} is not installed`);
  expect(stdout.split("\n")).toEqual([...NAMES, ""]);
});

test("bash gets no completion inside of an expansion", () => {
  expect(bashReplacement("$a';b", { line: "lattice get $'a", replaced: "a" })).toBeUndefined();
});

test("the output keeps its own colors, and escapes all other control characters", () => {
  const output = new Sink();
  const errors = new Sink();
  errors.isTTY = true;
  const console = streamConsole({ output, errors, env: { NO_COLOR: "1" } });
  const printer = new Output(console, { json: false, verbose: false, bytes: "text", raw: false });
  printer.line("\u001b[1mben\u001b[0m\t\u001b]0;x\u0007\u001b[8m\r\u009b\u202e");
  printer.note("a\nerror: \u001b[2J");
  console.progress("\u001b[2J");
  expect([output.text, errors.text]).toEqual([
    "\u001b[1mben\u001b[0m\t\\u001b]0;x\\u0007\\u001b[8m\\r\\u009b\\u202e\n",
    "note: a\\nerror: \\u001b[2J\n\r\u001b[K\\u001b[2J",
  ]);
});

test("Tab and Enter at the prompt give exactly the key", async () => {
  const ann = await RealNode.serving("ann");
  await ann.answer("team create home");
  const keys = ["invoice $(touch ran)", `j 'a' "b" \\ #`, "m n=", "o "];
  for (const [at, key] of keys.entries()) await ann.run(["put", key, `value${at}`]);
  const run = await promptOf(ann);
  for (const [at, key] of keys.entries())
    for (const quote of ["", '"', "'"]) {
      const from = run.output.text.length;
      run.input.write(`get ${quote}${key[0]}`);
      run.input.write("\t");
      await run.output.until((text) => text.slice(from).includes("' "));
      expect(await enter(run, ""), key).toContain(`\nvalue${at}\n`);
    }
  await quit(run);
});

test("completion offers no word that would mean something else than its key", async () => {
  const ann = await RealNode.serving("ann");
  await ann.answer("team create home");
  for (const key of ["@f", "hex:00", "a\nb", "limit=1", "~root", "--json"])
    await ann.answer(`put hex:${Buffer.from(key).toString("hex")} v`);
  const offered = async (line: string): Promise<string[]> =>
    (await ann.answer(`__complete ${line}`)).split("\n");
  const forms = ["hex:610a62", "text:--json", "text:@f", "text:hex:00"];
  expect(await offered("fish list ")).toEqual(forms);
  expect(await offered("zsh delete -- ")).toEqual(["limit=1", "~root"]);
  expect(await offered("zsh put va")).toEqual([""]);
});

test("after an erasure, neither the history file nor the prompt has the value", async () => {
  const ann = await RealNode.serving("ann");
  await ann.answer("team create home");
  const run = await promptOf(ann);
  for (const line of ["store list", "put bank hunter2", "store erase bank --yes"])
    expect(await enter(run, line)).not.toContain("error");
  expect(await enter(run, "\u001b[A".repeat(3))).not.toMatch(/bank|hunter2/);
  await quit(run);
  expect(readFileSync(join(ann.runtime.dataDirectory, "history"), "utf8")).toBe("store list\nquit\n");
});
