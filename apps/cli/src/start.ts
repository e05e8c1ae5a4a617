/** Runs `main` with the streams, signals and exit code of this process. */
import { constants } from "node:os";
import process from "node:process";
import { argumentsOf } from "./process/etcd-link.ts";
import { endOnUnhandledSignals } from "./process/first-process.ts";
import { keepHeapSmall } from "./process/keep-heap-small.ts";
import { withinFlushTime } from "./process/log-output.ts";
import { settleServerMemory } from "./process/server-memory.ts";
import type { SignalName } from "./world.ts";

export async function start(): Promise<void> {
  const argv = argumentsOf(process.argv[1] ?? "", process.argv.slice(2));
  settleServerMemory(argv);
  endOnUnhandledSignals();
  const [{ main }, { systemNodeAccess }, { writeError }] = await Promise.all([
    import("./main.ts"),
    import("./node-access.ts"),
    import("./written-files.ts"),
  ]);
  const unread = new AbortController();
  let isCutOff = false;
  let outlivesReader = false;
  process.stdout.on("error", (error: NodeJS.ErrnoException) => {
    // The reader may stop early, as in `lattice … | head`. The command still completes and sets its own exit
    // code.
    if (error.code === "EPIPE") return unread.abort();
    if (outlivesReader) return;
    isCutOff = true;
    const { message } = writeError("the output", error, "redirect it to another place") as Error;
    process.stderr.write(`error: ${message}\n`, () => process.exit(1));
  });
  process.stderr.on("error", () => {});
  const code = await main({
    argv,
    env: process.env,
    input: process.stdin,
    output: process.stdout,
    errors: process.stderr,
    unread: unread.signal,
    outliveReader: () => {
      outlivesReader = true;
    },
    keepHeapSmall,
    node: systemNodeAccess,
    onSignal: (name, handler) => listen(name, handler),
    interrupt: () => void process.kill(0, "SIGINT"),
  });
  const drained = Promise.all([drain(process.stdout), drain(process.stderr)]);
  // A server must end even if nobody reads its log.
  await (outlivesReader ? withinFlushTime(drained) : drained);
  end(isCutOff ? 1 : code);
}

function listen(name: SignalName, handler: () => void): () => void {
  process.on(name, handler);
  return () => process.off(name, handler);
}

/**
 * If the exit code stands for a signal, ends the process by that signal. Shells check this, not the number,
 * to decide whether Ctrl-C also ends the calling script.
 */
function end(code: number): never {
  const signal = (["SIGINT", "SIGHUP"] as const).find((name) => code === 128 + constants.signals[name]);
  if (signal !== undefined) {
    process.removeAllListeners(signal);
    process.kill(process.pid, signal);
  }
  // Reached in a container, where signals do not end the first process.
  process.exit(code);
}

/** Resolves when everything is written and errors have been reported. */
function drain(stream: NodeJS.WriteStream): Promise<void> {
  return new Promise((resolve) => {
    if (stream.writableLength === 0) setImmediate(resolve);
    else stream.write("", () => resolve());
  });
}
