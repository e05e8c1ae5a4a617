/** Runs `main`, unless the daemon does, with the streams, signals and exit code of this process. */
import { constants } from "node:os";
import { basename } from "node:path";
import process from "node:process";
import { isatty } from "node:tty";
import { system } from "@lattice/system/basics";
import { argumentProblem } from "./process/argument-problem.ts";
import { settleServerMemory } from "./process/server-memory.ts";
import { relay } from "./relay/client.ts";

const HELP = /^--?(h|help)$/;

export async function start(): Promise<void> {
  const argv = argumentsOf(process.argv[1] ?? "", process.argv.slice(2));
  await settleServerMemory(argv);
  endOnUnhandledSignals();
  const unread = new AbortController();
  let cutOff: Promise<void> | undefined;
  let outlivesReader = false;
  process.stdout.on("error", (error: NodeJS.ErrnoException) => {
    // The reader may stop early, as in `lattice … | head`. The command still completes and sets its own exit
    // code.
    if (error.code === "EPIPE") return unread.abort();
    if (outlivesReader) return;
    cutOff ??= reportCutOff(error);
  });
  process.stderr.on("error", () => {});
  const caller = {
    argv,
    env: process.env,
    output: process.stdout,
    errors: process.stderr,
    unread: unread.signal,
    onSignal: system.onSignal,
  };
  const problem = argumentProblem(process.argv.slice(2));
  const relayed = problem === undefined ? await relay({ ...caller, isInputTerminal: isatty(0) }) : undefined;
  const runHere = async (): Promise<number> => {
    const [{ main, reportLost }, { systemNodeAccess }, { keepHeapSmall }] = await Promise.all([
      import("./main.ts"),
      import("./node-access.ts"),
      import("./process/keep-heap-small.ts"),
    ]);
    return (relayed === "lost" ? reportLost : main)({
      ...caller,
      argumentProblem: problem,
      input: process.stdin,
      outliveReader: () => {
        outlivesReader = true;
      },
      keepHeapSmall,
      node: systemNodeAccess,
      serveCommands: async (directory) => await (await import("./relay/server.ts")).serveCommands(directory),
      interrupt: system.interrupt,
    });
  };
  const code = typeof relayed === "number" ? relayed : await runHere();
  const drained = Promise.all([drain(process.stdout), drain(process.stderr)]);
  // A server must end even if nobody reads its log.
  await (outlivesReader ? (await import("./process/log-output.ts")).withinFlushTime(drained) : drained);
  await cutOff;
  end(code);
}

async function reportCutOff(error: Error): Promise<void> {
  const { writeError } = await import("./written-files.ts");
  const { message } = writeError("the output", error, "redirect it to another place") as Error;
  await new Promise((resolve) => process.stderr.write(`error: ${message}\n`, resolve));
  process.exit(1);
}

/**
 * If the exit code stands for a signal, ends the process by that signal. Shells check this, not the number,
 * to decide whether Ctrl-C also ends the calling script.
 */
function end(code: number): never {
  const signal = (["SIGINT", "SIGHUP"] as const).find((name) => code === 128 + constants.signals[name]);
  if (signal !== undefined) system.endBySignal(signal);
  // Also reached in a container, where signals do not end the first process.
  process.exit(code);
}

/** Resolves when everything is written and errors have been reported. */
function drain(stream: NodeJS.WriteStream): Promise<void> {
  return new Promise((resolve) => {
    if (stream.writableLength === 0) setImmediate(resolve);
    else stream.write("", () => resolve());
  });
}

/** Through a link named `etcd`, the program runs a member, so that a unit file for etcd needs no change. */
function argumentsOf(program: string, argv: readonly string[]): readonly string[] {
  if (basename(program) !== "etcd") return argv;
  if (argv.some((word) => HELP.test(word))) return ["cluster", "start", "--etcd-flags"];
  return ["cluster", "start", "--like-etcd", ...argv];
}

/**
 * The first process of a container ignores signals that it does not handle. Any other process would end. Call this before
 * other listeners are added, because they may remove themselves.
 */
function endOnUnhandledSignals(): void {
  if (process.pid !== 1) return;
  for (const name of ["SIGTERM", "SIGINT", "SIGHUP"] as const) {
    process.on(name, () => {
      if (process.listenerCount(name) === 1) process.exit(128 + constants.signals[name]);
    });
  }
}
