/** Runs a test program in its own process. */
import { spawn, type ChildProcess } from "node:child_process";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";

export interface Child {
  readonly process: ChildProcess;
  /** The lines of its standard output. */
  readonly lines: AsyncIterable<string>;
  /** Resolves when the process has ended, with its exit code or signal and its error output. */
  readonly ended: Promise<{ readonly how: number | string; readonly errors: string }>;
}

export interface ChildOptions {
  /** Relative to this folder. */
  readonly program: string;
  readonly args: readonly string[];
  /** A shell command in which `"$@"` starts the program. */
  readonly shell?: string;
  /** Arguments before the shell, such as a wrapper. */
  readonly before?: readonly string[];
}

export function startChild(options: ChildOptions): Child {
  const program = fileURLToPath(new URL(options.program, import.meta.url));
  const words = [
    ...(options.before ?? []),
    "sh",
    "-c",
    options.shell ?? 'exec "$@"',
    "sh",
    process.execPath,
    "--conditions=@lattice/source",
    program,
    ...options.args,
  ];
  const child = spawn(words[0]!, words.slice(1), { stdio: ["ignore", "pipe", "pipe"] });
  let errors = "";
  child.stderr.on("data", (data: Buffer) => {
    errors += data.toString();
  });
  const ended = new Promise<{ how: number | string; errors: string }>((resolve, reject) => {
    child.on("error", reject);
    child.on("close", (code, signal) => resolve({ how: code ?? signal ?? "?", errors }));
  });
  return { process: child, lines: createInterface({ input: child.stdout }), ended };
}
