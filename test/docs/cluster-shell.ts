/**
 * Runs the ```shell-session blocks of documents that show a cluster, in a new directory and on free ports. A command
 * that ends in `&` keeps running, and its answer is its first line. It starts them without a shell, which Windows lacks.
 */
import { spawn, type ChildProcess, type StdioOptions } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { open } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { expect, onTestFinished } from "vitest";
import { tokenize } from "../../apps/cli/src/line/tokenizer.ts";
import { freePorts } from "../../packages/proof/testkit/src/clusters/free-ports.ts";
import { consoleBlocks, patternOf, screenOf, SHELL, type ConsoleBlock, type Step } from "./console-blocks.ts";

const root = join(import.meta.dirname, "../..");
const program = join(root, "apps/cli/dist/lattice.js");

export function clusterBlocks(path: string): ConsoleBlock[] {
  return consoleBlocks(readFileSync(join(root, path), "utf8"), SHELL);
}

/** Runs the blocks one after the other in the same shell. */
export async function expectClusterSession(blocks: readonly ConsoleBlock[]): Promise<void> {
  const shell = new Shell(
    await withFreePorts({ ...blocks[0]!, steps: blocks.flatMap(({ steps }) => steps) }),
  );
  onTestFinished(() => shell.end());
  const shown: string[] = [];
  for (const step of shell.block.steps)
    shown.push(`${step.prompt}${step.command}`, ...(await shell.run(step)));
  const actual = shown.join("\n");
  const expected = screenOf(shell.block);
  expect(patternOf(expected).test(actual) ? expected : actual).toBe(expected);
}

class Shell {
  readonly block: ConsoleBlock;
  readonly #directory = mkdtempSync(join(tmpdir(), "lattice-readme-"));
  readonly #env: NodeJS.ProcessEnv = { ...process.env, LATTICE_DATA: this.#directory };
  readonly #running: ChildProcess[] = [];

  constructor(block: ConsoleBlock) {
    this.block = block;
  }

  async run({ command }: Step): Promise<string[]> {
    const [, name, value] = /^export (\w+)=(\S*)$/.exec(command) ?? [];
    if (name !== undefined) {
      this.#env[name] = value;
      return [];
    }
    const [, job] = /^kill %(\d)$/.exec(command) ?? [];
    if (job !== undefined) return await stop(this.#running[Number(job) - 1]!).then(() => []);
    if (command.endsWith(" &")) return [await this.#launch(command.slice(0, -2))];
    // One file for both outputs keeps their order, as a terminal does.
    const screen = join(this.#directory, "screen.txt");
    await using file = await open(screen, "w");
    await once(this.#spawn(command, ["ignore", file.fd, file.fd]), "close");
    const shown = readFileSync(screen, "utf8");
    // The examples leave out the log of etcdctl.
    return shown.split("\n").filter((line) => line !== "" && !line.startsWith('{"level":"info"'));
  }

  async end(): Promise<void> {
    for (const child of this.#running) await stop(child);
    rmSync(this.#directory, { recursive: true, force: true });
  }

  async #launch(command: string): Promise<string> {
    const child = this.#spawn(command, ["ignore", "pipe", "inherit"]);
    this.#running.push(child);
    const lines = createInterface({ input: child.stdout! });
    const ended = once(child, "exit").then(() => {
      throw new Error(`${command}: has ended`);
    });
    const [line] = (await Promise.race([once(lines, "line"), ended])) as [string];
    ended.catch(() => undefined);
    return line;
  }

  #spawn(command: string, stdio: StdioOptions): ChildProcess {
    const [name, ...words] = tokenize(command.replaceAll(/\$(\w+)/g, (_, key: string) => this.#env[key]!));
    const options = { cwd: this.#directory, env: this.#env, stdio };
    return name === "lattice"
      ? spawn(process.execPath, [program, ...words], options)
      : spawn(name!, words, options);
  }
}

async function stop(child: ChildProcess): Promise<void> {
  if (child.exitCode !== null || child.signalCode !== null) return;
  const exited = once(child, "exit");
  child.kill("SIGTERM");
  await exited;
}

async function withFreePorts(block: ConsoleBlock): Promise<ConsoleBlock> {
  const ports = [...new Set([...screenOf(block).matchAll(/127\.0\.0\.1:(\d+)/g)].map(([, port]) => port!))];
  const free = await freePorts(ports.length);
  const replaced = (line: string): string =>
    line.replace(/127\.0\.0\.1:(\d+)/g, (_, port: string) => `127.0.0.1:${free[ports.indexOf(port)]}`);
  const steps = block.steps.map(({ prompt, command, answer }) => {
    return { prompt, command: replaced(command), answer: answer.map(replaced) };
  });
  return { ...block, steps };
}
