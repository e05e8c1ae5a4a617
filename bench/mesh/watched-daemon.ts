/** A daemon of the built command whose pauses and memory are measured. */
import { readFileSync } from "node:fs";
import type { LatticeClient } from "@lattice/api";
import { Daemon, type DaemonOptions } from "../../test/harness/daemons/daemon.ts";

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
  readonly #daemon: Daemon;
  readonly #sampling = setInterval(() => this.#sample(), 50);
  #megabytes = 0;

  private constructor(daemon: Daemon, client: LatticeClient) {
    this.#daemon = daemon;
    this.client = client;
  }

  /** The watcher wakes the daemon all the time. Without it, `peaks` must not be called. */
  static async start(
    directory: string,
    {
      hasWatcher = true,
      ...options
    }: Pick<DaemonOptions, "program" | "wrapper"> & { hasWatcher?: boolean } = {},
  ): Promise<WatchedDaemon> {
    const env = { LATTICE_LOG_LEVEL: "error" };
    const daemon = new Daemon({ ...options, directory, env, preload: hasWatcher ? WATCHER : undefined });
    await daemon.start();
    return new WatchedDaemon(daemon, await daemon.connect());
  }

  get pid(): number {
    return this.#daemon.pid;
  }

  /** The processor time so far, of all threads and of the main one. */
  get cpuMs(): { readonly all: number; readonly main: number } {
    return {
      all: cpuMsIn(`/proc/${this.pid}/stat`),
      main: cpuMsIn(`/proc/${this.pid}/task/${this.pid}/stat`),
    };
  }

  run(...words: string[]): Promise<void> {
    return runLattice(this.#daemon.dataDirectory, ...words);
  }

  /** Returns the peaks since the last call. */
  async peaks(): Promise<Peaks> {
    const printed = this.#daemon.nextOutput();
    process.kill(this.pid, "SIGUSR2");
    this.#sample();
    const peaks = { pauseMs: Number(await printed), megabytes: this.#megabytes };
    this.#megabytes = 0;
    return peaks;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    clearInterval(this.#sampling);
    await this.client.close();
    await this.#daemon.stop();
    process.stderr.write(await this.#daemon.errors);
  }

  #sample(): void {
    const [, kibibytes = 0] = /RssAnon:\s+(\d+)/.exec(readFileSync(`/proc/${this.pid}/status`, "utf8")) ?? [];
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
  const { code, err } = await new Daemon({ directory }).runProcess(words);
  if (code !== 0 && code !== 1) throw new Error(`lattice ${words.join(" ")} has exited with ${code}: ${err}`);
}
