import { spawn, type ChildProcess, type SpawnOptions } from "node:child_process";
import { addAbortListener } from "node:events";
import { delimiter, join, sep } from "node:path";
import { createInterface } from "node:readline";
import { killTree } from "./kill-tree.ts";

export const root = join(import.meta.dirname, "..");

function environment(): NodeJS.ProcessEnv {
  return {
    // Many steps start Node several times. The compiler and the linter are written in Go, and trade memory for time.
    NODE_COMPILE_CACHE: join(root, "node_modules/.cache/node"),
    GOGC: "400",
    ...process.env,
    PATH: `${join(root, "node_modules/.bin")}${delimiter}${process.env["PATH"] ?? ""}`,
    TURBO_TELEMETRY_DISABLED: "1",
    TURBO_NO_UPDATE_NOTIFIER: "1",
  };
}

export interface Outcome {
  readonly ok: boolean;
  /** Everything printed, and the reason of a failure. */
  readonly output: string;
}

export interface RunOptions {
  readonly variables?: NodeJS.ProcessEnv;
  /** Kills the command and its children. They then no longer get the terminal's Ctrl-C. */
  readonly signal?: AbortSignal;
  /** Gets each line of the standard output at once. */
  readonly onLine?: (line: string) => void;
}

/** Runs a command at the root of the workspace. */
export async function run(
  command: readonly string[],
  { variables, signal, onLine }: RunOptions = {},
): Promise<Outcome> {
  const child = start(command, {
    env: { ...environment(), ...variables },
    stdio: ["ignore", "pipe", "pipe"],
    detached: signal !== undefined && process.platform !== "win32",
  });
  using _killing = signal && addAbortListener(signal, () => kill(child));
  let output = "";
  for (const stream of [child.stdout, child.stderr]) {
    stream!.setEncoding("utf8").on("data", (text: string) => (output += text));
  }
  if (onLine !== undefined) createInterface(child.stdout!).on("line", onLine);
  const failure = await ended(child);
  return { ok: failure === undefined, output: failure === undefined ? output : `${output}${failure}\n` };
}

function kill({ pid, stdout, stderr }: ChildProcess): void {
  if (pid !== undefined) killTree(pid);
  // An orphan may keep them open.
  for (const stream of [stdout, stderr]) stream!.destroy();
}

/** For a command that may ask questions. Returns whether it has succeeded. */
export async function runInTerminal(command: readonly string[]): Promise<boolean> {
  return (await ended(start(command, { env: environment(), stdio: "inherit" }))) === undefined;
}

function start(command: readonly string[], options: SpawnOptions): ChildProcess {
  // On Windows, npm and the programs of packages are scripts for the shell.
  const shell = process.platform === "win32";
  const [program = "", ...args] = shell ? [command.map(quoted).join(" ")] : command;
  return spawn(program, args, { ...options, cwd: root, shell });
}

function quoted(word: string): string {
  return /^[\w.-]+$/.test(word) ? word : `"${word}"`;
}

/** Turns a path of this system into one of the repository. */
export function toSlashes(path: string): string {
  return path.replaceAll(sep, "/");
}

async function ended(child: ChildProcess): Promise<string | undefined> {
  return await new Promise((resolve) => {
    child.once("error", (error) => resolve(error.message));
    child.once("close", (code, signal) => {
      if (code === 0) resolve(undefined);
      else resolve(signal === null ? `exit code ${code}` : `ended by ${signal}`);
    });
  });
}
