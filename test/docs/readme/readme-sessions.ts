/**
 * The ```console blocks of the README and of docs/use/data.md. A block that joins gets its invite from a second node, which runs
 * the block before it.
 */
import { readFileSync } from "node:fs";
import { expect } from "vitest";
import { LATTICE, temporaryDirectory } from "../../harness/daemons/index.ts";
import { consoleBlocks, patternOf, screenOf, type ConsoleBlock } from "../console-blocks.ts";
import { RunningProgram, type Command } from "../running-program.ts";

export const DOCUMENTS = ["README.md", "docs/use/data.md"];
export const sessions = DOCUMENTS.flatMap((file) =>
  consoleBlocks(readFileSync(new URL(`../../../${file}`, import.meta.url), "utf8")).map((block) => ({
    ...block,
    file,
  })),
);

const INVITE = "lattice2…";
const RECOVERY_HINT =
  /^(?:note: this store has no recovery phrase|warning: the recovery phrase is only on|warning: \S+ it has no keeper).*\n/gm;

export async function withInvite(block: (typeof sessions)[number]): Promise<ConsoleBlock> {
  if (!block.steps[0]!.command.includes(INVITE)) return block;
  const inviter = startInNewDirectory();
  for (const { command } of sessions[sessions.indexOf(block) - 1]!.steps) inviter.input.write(`${command}\n`);
  const [, invite] = await inviter.prints((output) => /^(lattice2\w+)\n/m.exec(output));
  const steps = block.steps.map((step) => ({ ...step, command: step.command.replace(INVITE, invite!) }));
  return { ...block, steps };
}

export function startInNewDirectory(
  command: Command = [process.execPath, LATTICE, "--embedded"],
): RunningProgram {
  const data = temporaryDirectory();
  const env = {
    ...process.env,
    LATTICE_DATA: data,
    LATTICE_LISTEN: "127.0.0.1",
    LATTICE_STORE: "",
    TERM: "dumb",
  };
  return new RunningProgram(command, { cwd: data, env });
}

/**
 * Blocks with an invite leave out the notes on progress and on connections, whose number and order vary. All leave out
 * the hints on recovery.
 */
export function withoutNotes(text: string, block: ConsoleBlock): string {
  const rest = text.replaceAll(RECOVERY_HINT, "");
  return screenOf(block).includes(INVITE)
    ? rest.replaceAll(/^(?:note:|\*|warning: only this machine can reach) .*\n/gm, "")
    : rest;
}

/** If the pattern does not match, comparing the texts gives a better message. */
export function expectShown(actual: string, expected: string): void {
  expect(patternOf(expected).test(actual) ? expected : actual).toBe(expected);
}
