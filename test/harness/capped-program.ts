/**
 * A real process under a cap on memory and time, for input past a limit. Its program ends with `serveSteps(STEPS)`.
 *
 *   const program = new CappedProgram<typeof STEPS>(new URL("doors.program.ts", import.meta.url));
 *   await program.run("open", folder);
 *   await expect(program.run("writeTooMuch")).rejects.toThrow("512 KiB");
 *   await program.close();
 */
import { fork, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { flushCompileCache } from "node:module";

type Steps = Readonly<Record<string, (text: string) => unknown>>;

interface Report {
  readonly value?: unknown;
  readonly failure?: { readonly code: unknown; readonly message: string };
  readonly peakBytes: number;
}

const HEAP_MIB_MAX = 256;
/** How far the peak of the process may rise after its first step. One copy of a test's 200 MB passes it. */
const GROWTH_BYTES_MAX = 150e6;
/** Only a guard against a hang. */
const LIFE_MS_MAX = 240_000;

export class CappedProgram<Table extends Steps> {
  readonly #child: ChildProcess;
  readonly #exited: Promise<unknown>;
  #firstPeakBytes: number | undefined;

  constructor(program: URL) {
    this.#child = fork(program, {
      execArgv: ["--conditions=@lattice/source", "--no-warnings", `--max-old-space-size=${HEAP_MIB_MAX}`],
      timeout: LIFE_MS_MAX,
      killSignal: "SIGKILL",
    });
    this.#exited = once(this.#child, "exit");
  }

  /** Runs one step at a time. Rejects with the step's error, or with another if the process has passed a cap. */
  async run(step: keyof Table & string, text = ""): Promise<unknown> {
    this.#child.send([step, text]);
    const answer = await Promise.race([once(this.#child, "message"), this.#exited.then(() => undefined)]);
    if (answer === undefined) throw new Error(`the program has run out of heap or time in "${step}"`);
    const { value, failure, peakBytes } = answer[0] as Report;
    const growth = peakBytes - (this.#firstPeakBytes ??= peakBytes);
    if (growth > GROWTH_BYTES_MAX)
      throw new Error(`the program has grown by ${growth} bytes until "${step}"`);
    if (failure !== undefined) throw Object.assign(new Error(failure.message), failure);
    return value;
  }

  async close(): Promise<void> {
    this.#child.kill("SIGKILL");
    await this.#exited;
  }
}

/** The program's side. */
export function serveSteps(steps: Steps): void {
  const answer = async (step: string, text: string): Promise<void> => {
    const outcome = await Promise.resolve(text)
      .then(steps[step])
      .then(
        (value) => ({ value }),
        ({ code, message }: Error & { code?: unknown }) => ({ failure: { code, message } }),
      );
    process.send!({ ...outcome, peakBytes: process.resourceUsage().maxRSS * 1024 } satisfies Report);
  };
  // Node writes the cache when a process exits, but this one is killed.
  flushCompileCache();
  process.on("message", ([step, text]: [string, string]) => void answer(step, text));
  process.on("disconnect", () => process.exit());
}
