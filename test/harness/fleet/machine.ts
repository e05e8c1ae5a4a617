import type { ChildProcessWithoutNullStreams } from "node:child_process";
import { appendFileSync, mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Daemon, type DaemonOptions } from "../daemons/daemon.ts";
import { until } from "../until.ts";

interface MachineOptions extends DaemonOptions {
  readonly name: string;
  /** The content of each key's file. */
  readonly keys: Readonly<Record<string, Uint8Array>>;
  readonly metrics: string;
  readonly logFile: string;
}

/** One process of a keeper, with its disk. */
export class Machine extends Daemon {
  protected override readonly mode = "keeper";
  readonly name: string;
  readonly #options: MachineOptions;

  constructor(options: MachineOptions) {
    const wrapper = [...(options.wrapper ?? []), "setpriv", "--pdeathsig=KILL"];
    super({ ...options, wrapper, env: { LATTICE_KEEPER_DATA: options.directory, ...options.env } });
    this.name = options.name;
    this.#options = options;
    this.wipe();
  }

  get readyUrl(): string {
    return `http://${this.#options.metrics}/ready`;
  }

  /** Resolves with what its `/health` says. */
  async health(): Promise<string> {
    return await (await fetch(`http://${this.#options.metrics}/health`)).text();
  }

  /** Resolves when a proxy would use it. */
  override async start(): Promise<string> {
    const { metrics } = this.#options;
    const line = await super.start("--metrics", metrics, "--log-level", "info");
    await until(async () => (await fetch(this.readyUrl)).ok);
    return line;
  }

  override spawn(...words: string[]): ChildProcessWithoutNullStreams {
    const child = super.spawn(...words);
    child.stderr.on("data", (text) =>
      appendFileSync(this.#options.logFile, String(text).replace(/^(?=.)/gm, `${this.name} `)),
    );
    return child;
  }

  /** Leaves only the keys, as on a new machine. */
  wipe(): void {
    rmSync(this.dataDirectory, { recursive: true, force: true });
    mkdirSync(this.dataDirectory, { recursive: true, mode: 0o700 });
    for (const [name, key] of Object.entries(this.#options.keys))
      writeFileSync(join(this.dataDirectory, name), key, { mode: 0o600 });
  }
}
