import { spawn, type ChildProcess, type SpawnOptions } from "node:child_process";
import { until } from "../until.ts";

const OUTPUT_CHARACTERS_MAX = 20_000;

/** A server of another project. It ends with this process, even if that is killed. */
export class ServerProcess {
  readonly #child: ChildProcess;
  readonly #ended: Promise<unknown>;
  #hasEnded = false;
  #output = "";

  constructor(command: readonly string[], options: SpawnOptions = {}) {
    this.#child = spawn("setpriv", ["--pdeathsig=KILL", ...command], { ...options, stdio: "pipe" });
    const note = (text: unknown): void => {
      this.#output = (this.#output + String(text)).slice(-OUTPUT_CHARACTERS_MAX);
    };
    for (const stream of [this.#child.stdout, this.#child.stderr]) stream?.on("data", note);
    this.#child.on("error", note);
    this.#ended = new Promise((resolve) => this.#child.on("close", () => resolve((this.#hasEnded = true))));
  }

  /** Waits for the check, and fails with the server's output if it ends first. */
  async until(check: (output: string) => boolean | Promise<boolean>): Promise<void> {
    await until(() => this.#hasEnded || check(this.#output));
    if (this.#hasEnded) throw new Error(`${this.#child.spawnargs[2]} has ended:\n${this.#output}`);
  }

  async stop(signal: NodeJS.Signals = "SIGKILL"): Promise<void> {
    this.#child.kill(signal);
    await this.#ended;
  }
}
