import {
  spawn,
  type ChildProcessWithoutNullStreams,
  type SpawnOptionsWithoutStdio,
} from "node:child_process";
import { once } from "node:events";
import { onTestFinished } from "vitest";
import { until } from "../harness/until.ts";

export type Command = readonly [program: string, ...words: string[]];

/** A program from a document, with what it has printed so far. It ends with the test. */
export class RunningProgram {
  output = "";
  errors = "";
  /** Resolves with the exit code. */
  readonly ended: Promise<unknown>;
  readonly #child: ChildProcessWithoutNullStreams;
  #hasEnded = false;

  constructor([program, ...words]: Command, options: SpawnOptionsWithoutStdio) {
    this.#child = spawn(program, words, options);
    this.#child.stdout.setEncoding("utf8").on("data", (part: string) => (this.output += part));
    this.#child.stderr.setEncoding("utf8").on("data", (part: string) => (this.errors += part));
    this.ended = once(this.#child, "close")
      .then(([code]) => code as unknown)
      .finally(() => (this.#hasEnded = true));
    onTestFinished(() => this.end("SIGKILL"));
  }

  get input(): NodeJS.WritableStream {
    return this.#child.stdin;
  }

  /** Waits until `find` returns something for the output, and returns that. Fails at once if the program ends first. */
  async prints<Found>(find: (output: string) => Found | false | null): Promise<Found> {
    const printed = (): string => `${this.output}${this.errors}`;
    await until(() => {
      if (!find(this.output) && !this.#hasEnded) throw new Error(`so far it has printed:\n${printed()}`);
    });
    const found = find(this.output);
    if (!found) throw new Error(`the program has ended after printing:\n${printed()}`);
    return found;
  }

  async end(signal: NodeJS.Signals): Promise<void> {
    this.#child.kill(signal);
    await this.ended;
  }
}
