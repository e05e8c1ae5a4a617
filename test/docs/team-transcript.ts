/** Runs the blocks of a document in which each prompt names a node, as in `ann$ lattice list`. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import { tokenize } from "../../apps/cli/src/line/tokenizer.ts";
import type { Daemon } from "../harness/daemons/index.ts";
import { temporaryDirectory } from "../harness/temporary-directory.ts";
import { until } from "../harness/until.ts";
import { consoleBlocks, patternOf, type ConsoleBlock, type Step } from "./console-blocks.ts";

const SESSION = { language: "shell-session", prompt: /^(\w+)\$ +(.*)$/ };

/** Follows docs/start/machines.md. */
export async function expectMachinesSteps(newNode: () => Daemon): Promise<void> {
  const nodes = Object.fromEntries(["laptop", "desktop", "server"].map((name) => [name, newNode()]));
  const blocks = blocksOf("docs/start/machines.md");
  expect(blocks).not.toEqual([]);
  // Without a terminal, flags answer the questions. Only the laptop has a phrase to show.
  const answered = ({ prompt, command }: Step): string =>
    command
      .replace(
        /account link$/,
        prompt === "laptop" ? "$& --save-phrase phrase.txt --no-wait" : "$& --no-wait",
      )
      .replace(/account join .*/, "$& --yes");
  const meanings = { "phrase.txt": join(temporaryDirectory(), "phrase.txt") };
  for (const block of blocks) {
    const steps = block.steps.map((step) => ({ ...step, command: answered(step) }));
    await runBlock({ ...block, steps }, nodes, meanings);
  }
}

export function blocksOf(path: string): ConsoleBlock[] {
  return consoleBlocks(readFileSync(new URL(`../../${path}`, import.meta.url), "utf8"), SESSION);
}

/** Parses such a block from an indented template literal. */
export function blockOf(text: string): ConsoleBlock {
  const lines = text.trim().replaceAll(/^\n */.exec(text)![0], "\n");
  return consoleBlocks(`\`\`\`${SESSION.language}\n${lines}\n\`\`\``, SESSION)[0]!;
}

/** `meanings` replaces words of the commands. An invite or a link stands for the last output before it. */
export async function runBlock(
  { steps }: ConsoleBlock,
  nodes: Readonly<Record<string, Daemon>>,
  meanings: Readonly<Record<string, string>> = {},
): Promise<void> {
  let last = "";
  for (const step of steps)
    last =
      (await runStep(nodes[step.prompt]!, step, {
        ...meanings,
        "lattice1…": last,
        "lattice2…": last,
        "latticelink1…": last,
        "latticeaccount2…": last,
      })) || last;
}

async function runStep(
  node: Daemon,
  { command, answer }: Step,
  meanings: Readonly<Record<string, string>>,
): Promise<string> {
  if (command === "kill %1") return await node.stop().then(() => "");
  if (command === "lattice --daemon &") return await node.start();
  const words = tokenize(command)
    .slice(1)
    .map((word) => meanings[word] ?? word);
  let shown = "";
  const attempt = async (): Promise<void> => {
    const { code, out, err } = await node.run(words);
    // The examples leave out notes and warnings.
    shown = (code === 0 ? out : err.slice(err.indexOf("error: "))).trimEnd();
    expect(shown, command).toMatch(patternOf(answer.join("\n")));
    expect(code === 0, `${command}: ${shown}`).toBe(answer[0]?.startsWith("error: ") !== true);
  };
  // A reader of the example would wait a moment for the sync.
  await (words.includes("list") || words.includes("status") ? until(attempt) : attempt());
  return shown;
}
