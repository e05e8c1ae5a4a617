/** Types the sessions of the README and of docs/use/data.md into a terminal, which `script` provides. */
import { spawnSync } from "node:child_process";
import { stripVTControlCharacters } from "node:util";
import { expect, it } from "vitest";
import { LATTICE } from "../../harness/daemons/index.ts";
import { screenOf } from "../console-blocks.ts";
import { expectShown, sessions, startInNewDirectory, withInvite, withoutNotes } from "./readme-sessions.ts";

const hasTerminal = process.platform === "linux" && spawnSync("script", ["--version"]).status === 0;
const PROMPT = /(?:^|\n)lattice(?::[0-9a-f]{4})?> /g;
/** An event that interrupts the prompt or a command, after which the prompt is drawn again. */
const EVENT = /(?<=> |\n)\n\* .*\nlattice(?::[0-9a-f]{4})?> /g;
/** The question and the notes after a first team, which the text around a session describes. */
const WELCOME = /^(?:Your name|note: (?:created the team|others see your name|next, )).*\n/gm;

it.skipIf(!hasTerminal).each(sessions)("$file, line $line shows the actual screen", async (written) => {
  const block = await withInvite(written);
  const terminal = startInNewDirectory([
    "script",
    "-qec",
    `"${process.execPath}" "${LATTICE}" --embedded`,
    "/dev/null",
  ]);
  const promptAfter = (count: number) =>
    terminal.prints((text) => promptCount(text) > count && endsInPrompt(text));
  for (const [at, { command }] of block.steps.entries()) {
    await promptAfter(at);
    terminal.input.write(`${command}\r`);
    if (!/^team (create|join)/.test(command)) continue;
    await terminal.prints((text) => text.includes("Your name"));
    terminal.input.write("Ann\r");
  }
  await promptAfter(block.steps.length);
  const shown = withoutNotes(plain(terminal.output).replaceAll(WELCOME, ""), written).trimEnd();
  // Leaves out the greeting and the last prompt.
  expectShown(shown.slice(shown.search(PROMPT), shown.lastIndexOf("\n")).trimStart(), screenOf(block));
  terminal.input.write("\u0004");
  expect(await terminal.ended).toBe(0);
});

function promptCount(text: string): number {
  return plain(text).match(PROMPT)?.length ?? 0;
}

function endsInPrompt(text: string): boolean {
  return /(?:^|\n)lattice(?::[0-9a-f]{4})?> $/.test(plain(text));
}

/** The visible text: without colors and events, and without what a carriage return has overwritten. */
function plain(text: string): string {
  const lines = stripVTControlCharacters(text).split(/\r*\n/);
  return lines
    .map((line) => line.slice(line.lastIndexOf("\r") + 1))
    .join("\n")
    .replaceAll(EVENT, "");
}
