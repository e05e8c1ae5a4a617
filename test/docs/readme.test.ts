/**
 * Runs every ```console block of README.md and of the guide, each with a new data directory: as a script,
 * which prints only the answers, and in a terminal if the machine has `script`. A block that joins gets its invite
 * from a second node, which runs the block before it.
 */
import { spawn, spawnSync, type ChildProcessWithoutNullStreams } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { stripVTControlCharacters } from "node:util";
import { afterEach, beforeEach, describe, expect, it, onTestFinished } from "vitest";
import { answersOf, consoleBlocks, patternOf, screenOf, type ConsoleBlock } from "./console-blocks.ts";

const root = join(import.meta.dirname, "../..");
const program = join(root, "apps/cli/dist/lattice.js");
const DOCUMENTS = ["README.md", "docs/guide.md"];
const blocks = DOCUMENTS.flatMap((file) =>
  consoleBlocks(readFileSync(join(root, file), "utf8")).map((block) => ({ ...block, file })),
);
const hasTerminal = process.platform === "linux" && spawnSync("script", ["--version"]).status === 0;

const PROMPT_WITHIN_MS = 30_000;

let data: string;

beforeEach(() => {
  data = mkdtempSync(join(tmpdir(), "lattice-readme-"));
});

afterEach(() => {
  rmSync(data, { recursive: true, force: true });
});

it.each(DOCUMENTS)("%s contains a session", (document) => {
  expect(blocks.some(({ file }) => file === document)).toBe(true);
});

it("the command is built (pnpm build)", () => {
  expect(existsSync(program)).toBe(true);
});

describe.each(blocks)("$file, line $line", (written) => {
  it("shows the actual output of a script", async () => {
    const block = await withInvite(written);
    const child = start(process.execPath, [program, "--embedded"]);
    const output = collect(child.stdout);
    const errors = collect(child.stderr);
    child.stdin.end(block.steps.map(({ command }) => `${command}\n`).join(""));
    const code = await exitCode(child);
    expect({ code, errors: withoutNotes(errors.text, written) }).toEqual({ code: 0, errors: "" });
    expectShown(output.text.trimEnd(), answersOf(block));
  });

  it.skipIf(!hasTerminal)("shows the actual screen of a terminal", async () => {
    const block = await withInvite(written);
    const child = start("script", ["-qec", '"$README_NODE" "$README_PROGRAM" --embedded', "/dev/null"]);
    const screen = collect(child.stdout);
    await typeBlock(child, screen, { block, written });
    expect(await exitCode(child)).toBe(0);
  });
});

const INVITE = "lattice1…";

async function withInvite(block: (typeof blocks)[number]): Promise<ConsoleBlock> {
  if (!block.steps.some(({ command }) => command.includes(INVITE))) return block;
  const inviter = start(process.execPath, [program, "--embedded", "--data", join(data, "inviter")]);
  onTestFinished(() => void inviter.kill("SIGKILL"));
  const output = collect(inviter.stdout);
  for (const { command } of blocks[blocks.indexOf(block) - 1]!.steps) inviter.stdin.write(`${command}\n`);
  const invite = () => /^(lattice1\w+)\n/m.exec(output.text)?.[1];
  await output.until(() => invite() !== undefined);
  const steps = block.steps.map((step) => ({ ...step, command: step.command.replace(INVITE, invite()!) }));
  return { ...block, steps };
}

/**
 * Blocks with an invite leave out the notes on progress and on connections, whose number and order vary. All leave out
 * the hint that only a terminal shows.
 */
function withoutNotes(text: string, block: ConsoleBlock): string {
  return screenOf(block).includes(INVITE)
    ? text.replaceAll(/^(?:note:|\*|warning: only this machine can reach) .*\n/gm, "")
    : text.replace(/^note: this store has no recovery phrase.*\n/m, "");
}

/** Types each command when the prompt appears, then Ctrl-D. */
async function typeBlock(
  child: ChildProcessWithoutNullStreams,
  screen: Collected,
  { block, written }: { block: ConsoleBlock; written: ConsoleBlock },
): Promise<void> {
  for (const [at, { command }] of block.steps.entries()) {
    await screen.until(() => promptCount(screen.text) > at && endsInPrompt(screen.text));
    child.stdin.write(`${command}\r`);
  }
  await screen.until(() => promptCount(screen.text) > block.steps.length && endsInPrompt(screen.text));
  const shown = withoutNotes(plain(screen.text), written).trimEnd();
  child.stdin.write("\u0004");
  // Leaves out the greeting and the last prompt.
  expectShown(shown.slice(shown.search(PROMPT), shown.lastIndexOf("\n")).trimStart(), screenOf(block));
}

/** If the pattern does not match, comparing the texts gives a better message. */
function expectShown(actual: string, expected: string): void {
  expect(patternOf(expected).test(actual) ? expected : actual).toBe(expected);
}

const PROMPT = /(?:^|\n)lattice(?::[0-9a-f]{4})?> /g;

function promptCount(text: string): number {
  return plain(text).match(PROMPT)?.length ?? 0;
}

function endsInPrompt(text: string): boolean {
  return /(?:^|\n)lattice(?::[0-9a-f]{4})?> $/.test(plain(text));
}

/** The visible text: without colors, and without what a carriage return has overwritten. */
function plain(text: string): string {
  const lines = stripVTControlCharacters(text).split(/\r*\n/);
  return lines.map((line) => line.slice(line.lastIndexOf("\r") + 1)).join("\n");
}

function start(command: string, args: readonly string[]): ChildProcessWithoutNullStreams {
  return spawn(command, args, {
    cwd: data,
    env: {
      ...process.env,
      LATTICE_DATA: data,
      LATTICE_LISTEN: "127.0.0.1",
      LATTICE_STORE: "",
      README_NODE: process.execPath,
      README_PROGRAM: program,
      TERM: "dumb",
    },
  });
}

interface Collected {
  readonly text: string;
  /** Checks the condition after each output. Rejects with the text so far if the stream ends or times out. */
  until(condition: () => boolean): Promise<void>;
}

function collect(stream: NodeJS.ReadableStream): Collected {
  let text = "";
  let isOver = false;
  let look = (): void => {};
  stream.setEncoding("utf8");
  stream.on("data", (piece: string) => {
    text += piece;
    look();
  });
  stream.on("end", () => {
    isOver = true;
    look();
  });
  return {
    get text() {
      return text;
    },
    until: async (condition) =>
      await new Promise((resolve, reject) => {
        const give = (why: string): void => reject(new Error(`${why}; on the screen:\n${plain(text)}`));
        const timer = setTimeout(() => give("no prompt in time"), PROMPT_WITHIN_MS);
        look = () => {
          if (!condition() && !isOver) return;
          clearTimeout(timer);
          if (condition()) resolve();
          else give("ended too early");
        };
        look();
      }),
  };
}

async function exitCode(child: ChildProcessWithoutNullStreams): Promise<number | null> {
  if (child.exitCode !== null) return child.exitCode;
  return await new Promise((resolve) => {
    child.once("close", (code) => resolve(code));
  });
}
