/** Runs the program of docs/start/app.md as two devices, which are not always online at the same time. */
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { temporaryDirectory } from "../harness/daemons/index.ts";
import { RunningProgram } from "./running-program.ts";

const root = join(import.meta.dirname, "../..");
const [, program = ""] =
  /```js\n([^]*?)```/.exec(readFileSync(join(root, "docs/start/app.md"), "utf8")) ?? [];

it("the first program has at most 8 lines", () => {
  expect(program.trimEnd().split("\n").length).toBeLessThanOrEqual(8);
});

it("the first program shares a map between two devices, also after one was offline", async () => {
  const start = programIn(temporaryDirectory());
  const laptop = start("laptop");
  const invite = (await lineOf(laptop, "invite: ")).slice("invite: ".length);
  const started = await lineOf(laptop, "laptop started at ");
  const phone = start("phone", invite);
  await lineOf(phone, started);
  const joined = await lineOf(phone, "phone started at ");
  await lineOf(laptop, joined);
  await laptop.end("SIGTERM");
  await phone.end("SIGTERM");

  const offline = start("phone", invite);
  await lineOf(offline, started);
  const written = await lineOf(offline, "phone started at ", joined);
  const back = start("laptop");
  await lineOf(back, written);
  const restarted = await lineOf(back, "laptop started at ");
  expect(await lineOf(offline, restarted)).toBe(restarted);
});

/** Waits for a whole line with this start. */
function lineOf(device: RunningProgram, start: string, except = ""): Promise<string> {
  const fits = (line: string): boolean => line.startsWith(start) && line !== except;
  return device.prints((output) => output.split("\n").slice(0, -1).find(fits) ?? false);
}

/** Returns a function that starts the program in a folder. */
function programIn(folder: string): (...words: string[]) => RunningProgram {
  // In the package, so that its import resolves.
  const file = join(root, "packages/runtime", `notes-${process.pid}.mjs`);
  writeFileSync(file, program);
  onTestFinished(() => rmSync(file));
  return (...words) => new RunningProgram([process.execPath, file, ...words], { cwd: folder });
}
