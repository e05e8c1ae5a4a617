import { spawn, type ChildProcessWithoutNullStreams } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, readFileSync } from "node:fs";
import { createInterface } from "node:readline";
import type { Command } from "../../docs/running-program.ts";

/** A process of `programs/Member`, which starts with the first command. Its folder outlives it. */
export class NativeMember {
  readonly folder: string;
  /** What its processes have written to their standard error. */
  errors = "";
  readonly #command: () => Command;
  #running: { child: ChildProcessWithoutNullStreams; lines: AsyncIterator<string> } | undefined;

  constructor(folder: string, command: (folder: string) => Command) {
    mkdirSync(folder);
    this.folder = folder;
    this.#command = () => command(folder);
  }

  /** Of the whole process so far, in all its threads. */
  get processorSeconds(): number {
    const fields = readFileSync(`/proc/${this.#running!.child.pid}/stat`, "utf8").split(" ");
    return (Number(fields[13]) + Number(fields[14])) / 100;
  }

  /** Returns the answer, also if it tells of an error. */
  async ask(...words: readonly (string | number)[]): Promise<string> {
    const { child, lines } = (this.#running ??= this.#start());
    child.stdin.write(`${words.join("\t")}\n`);
    const line = await lines.next();
    if (line.done === true) throw new Error(`the program has ended at "${words[0]}":\n${this.errors}`);
    return line.value;
  }

  async run(...words: readonly (string | number)[]): Promise<string> {
    const answer = await this.ask(...words);
    if (answer.startsWith("error ")) throw new Error(`${words[0]}: ${answer}\n${this.errors}`);
    return answer;
  }

  signal(name: "SIGSTOP" | "SIGCONT"): void {
    this.#running!.child.kill(name);
  }

  async kill(): Promise<void> {
    const child = this.#running?.child;
    this.#running = undefined;
    if (child?.kill("SIGKILL") === true) await once(child, "close");
  }

  #start() {
    const [program, ...words] = this.#command();
    const child = spawn(program, words);
    child.stdin.on("error", () => undefined);
    child.stderr.setEncoding("utf8").on("data", (part: string) => (this.errors += part));
    return { child, lines: createInterface(child.stdout)[Symbol.asyncIterator]() };
  }
}
