/** A daemon of the built command whose pauses and memory are measured. */
import { spawn, type ChildProcessByStdio } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import type { Readable } from "node:stream";
import { connect, type LatticeClient } from "@lattice/api";

const LATTICE = join(import.meta.dirname, "../../apps/cli/dist/lattice.js");

/** On a signal, prints the longest pause since the last one. A pause shows only at the tick after it. */
const WATCHER = `
  import { monitorEventLoopDelay } from "node:perf_hooks";
  const pauses = monitorEventLoopDelay({ resolution: 2 });
  pauses.enable();
  process.on("SIGUSR2", () => setTimeout(() => {
    const ms = pauses.max / 1e6;
    pauses.reset();
    setTimeout(() => console.log(ms), 5);
  }, 5));`;

export interface Peaks {
  /** The longest pause of the event loop. */
  readonly pauseMs: number;
  /** The most private memory. */
  readonly megabytes: number;
}

export class WatchedDaemon implements AsyncDisposable {
  readonly client: LatticeClient;
  readonly #process: ChildProcessByStdio<null, Readable, null>;
  readonly #directory: string;
  readonly #lines: AsyncIterator<string>;
  readonly #sampling = setInterval(() => this.#sample(), 50);
  #megabytes = 0;

  private constructor(
    child: ChildProcessByStdio<null, Readable, null>,
    lines: AsyncIterator<string>,
    { client, directory }: { client: LatticeClient; directory: string },
  ) {
    this.#directory = directory;
    this.#process = child;
    this.#lines = lines;
    this.client = client;
  }

  /** The watcher wakes the daemon all the time. Without it, `peaks` must not be called. `before` is a wrapper, such as `prlimit`. */
  static async start(
    directory: string,
    { hasWatcher = true, program = LATTICE, before = [] as readonly string[] } = {},
  ): Promise<WatchedDaemon> {
    const watcher = `--import=data:text/javascript,${encodeURIComponent(hasWatcher ? WATCHER : "")}`;
    const [command, ...words] = [
      ...before,
      process.execPath,
      watcher,
      program,
      "--daemon",
      "--data",
      directory,
    ];
    const child = spawn(command, words, {
      env: { ...process.env, LATTICE_LISTEN: "127.0.0.1", LATTICE_WEB: "off", LATTICE_LOG_LEVEL: "error" },
      stdio: ["ignore", "pipe", "inherit"],
    });
    const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
    if ((await lines.next()).done === true) throw new Error("the daemon did not start");
    return new WatchedDaemon(child, lines, {
      client: await connect(join(directory, "lattice.sock")),
      directory,
    });
  }

  get pid(): number {
    return this.#process.pid!;
  }

  /** The processor time so far, of all threads and of the main one. */
  get cpuMs(): { readonly all: number; readonly main: number } {
    return {
      all: cpuMsIn(`/proc/${this.pid}/stat`),
      main: cpuMsIn(`/proc/${this.pid}/task/${this.pid}/stat`),
    };
  }

  run(...words: string[]): Promise<void> {
    return runLattice(this.#directory, ...words);
  }

  /** Returns the peaks since the last call. */
  async peaks(): Promise<Peaks> {
    this.#process.kill("SIGUSR2");
    this.#sample();
    const peaks = { pauseMs: Number((await this.#lines.next()).value), megabytes: this.#megabytes };
    this.#megabytes = 0;
    return peaks;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    clearInterval(this.#sampling);
    await this.client.close();
    if (this.#process.kill()) await once(this.#process, "exit");
  }

  #sample(): void {
    const [, kibibytes = 0] =
      /RssAnon:\s+(\d+)/.exec(readFileSync(`/proc/${this.#process.pid}/status`, "utf8")) ?? [];
    this.#megabytes = Math.max(this.#megabytes, Math.round(Number(kibibytes) / 1024));
  }
}

/** Linux counts user and system time in hundredths of a second. */
function cpuMsIn(stat: string): number {
  const fields = readFileSync(stat, "utf8").split(") ")[1]!.split(" ");
  return 10 * (Number(fields[11]) + Number(fields[12]));
}

/** Exit code 1 is no failure here, because most members are offline. */
export async function runLattice(directory: string, ...words: string[]): Promise<void> {
  const command = spawn(process.execPath, [LATTICE, "--data", directory, ...words], {
    env: { ...process.env, LATTICE_LISTEN: "127.0.0.1" },
    stdio: "ignore",
  });
  const [code] = (await once(command, "exit")) as [number];
  if (code > 1) throw new Error(`lattice ${words.join(" ")} has exited with ${code}`);
}
