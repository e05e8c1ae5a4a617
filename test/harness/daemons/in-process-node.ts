import type { Answer } from "../../../apps/cli/demo/node-process.ts";
import { Daemon } from "./daemon.ts";
import { InProcessCommand } from "./in-process-command.ts";

/**
 * `lattice --daemon` in this process, with a real socket and disk. It costs a fraction of a process, so rules that need
 * neither a crash nor a process id are tested on it. Every signal stops it cleanly.
 */
export class InProcessNode extends Daemon {
  #daemon: InProcessCommand | undefined;

  override async start(...flags: string[]): Promise<string> {
    if (this.#daemon !== undefined) throw new Error("the daemon runs already");
    this.#daemon = new InProcessCommand([this.mode, ...flags], { env: this.env });
    const first = await Promise.race([this.#daemon.firstOutput, this.#daemon.answer]);
    if (typeof first !== "string") throw new Error(`the daemon did not start: ${first.err.trim()}`);
    return first.trimEnd();
  }

  override async end(): Promise<void> {
    this.#daemon?.terminate();
    await this.#daemon?.answer;
    this.#daemon = undefined;
  }

  override run(words: readonly string[], input = ""): Promise<Answer> {
    return new InProcessCommand(words, { env: this.env, input }).answer;
  }
}
