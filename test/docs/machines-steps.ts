import { join } from "node:path";
import { expect } from "vitest";
import { temporaryDirectory, type Daemon } from "../harness/daemons/index.ts";
import { blocksOf, runBlock } from "./team-transcript.ts";

/** Follows docs/start/machines.md. */
export async function expectMachinesSteps(newNode: () => Daemon): Promise<void> {
  const nodes = Object.fromEntries(["laptop", "desktop", "ben"].map((name) => [name, newNode()]));
  const blocks = blocksOf("docs/start/machines.md");
  expect(blocks).not.toEqual([]);
  // Without a terminal, flags answer the questions.
  const answered = (command: string): string =>
    command
      .replace(/account link$/, "$& --save-phrase phrase.txt --no-wait")
      .replace(/account join .*/, "$& --yes");
  const meanings = { "phrase.txt": join(temporaryDirectory(), "phrase.txt") };
  for (const block of blocks) {
    const steps = block.steps.map((step) => ({ ...step, command: answered(step.command) }));
    await runBlock({ ...block, steps }, nodes, meanings);
  }
}
