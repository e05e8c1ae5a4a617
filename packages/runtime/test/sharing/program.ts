/** A process with a map on a folder, which evaluates what the test sends. It ends with the test. */
import { fork, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { afterAll, onTestFinished } from "vitest";
import { bundledProgram } from "../../../../test/harness/bundled-program.ts";
import type { SharedMap } from "../../src/index.ts";

export const OFFLINE = { listen: [], discovery: false, portMapping: false };

const SOURCE = join(import.meta.dirname, "evaluate.program.ts");
let path = SOURCE;

/** A test file that starts many programs calls this outside of its tests, so that they start sooner. */
export function useBundle(): void {
  path = bundledProgram(SOURCE);
  afterAll(() => void (path = SOURCE));
}

export class Program {
  readonly #child: ChildProcess;
  readonly #replies = new Map<number, PromiseWithResolvers<unknown>>();
  readonly exited: Promise<unknown>;

  constructor(folder: string) {
    const execArgv = ["--conditions=@lattice/source", "--no-warnings"];
    this.#child = fork(path, [folder], { execArgv });
    this.exited = once(this.#child, "exit").then(([code]) => code);
    this.#child.on("message", ([id, value, error]: [number, unknown, object | null]) =>
      error === null ? this.#replies.get(id)!.resolve(value) : this.#replies.get(id)!.reject(error),
    );
    onTestFinished(() => this.kill());
  }

  static async withMap(folder: string): Promise<Program> {
    const program = new Program(folder);
    await program.run("open()");
    return program;
  }

  get pid(): number {
    return this.#child.pid!;
  }

  /** The expression sees `folder`, `open()`, which sets `map`, and `hold()`. */
  run(expression: string): Promise<unknown> {
    const reply = Promise.withResolvers<unknown>();
    this.#replies.set(this.#replies.size, reply);
    this.#child.send([this.#replies.size - 1, expression]);
    return reply.promise;
  }

  /** Resolves with the exit code, once nothing else keeps the program alive. */
  async end(): Promise<unknown> {
    await this.run("map.close()");
    this.#child.disconnect();
    return await this.exited;
  }

  async kill(): Promise<void> {
    this.#child.kill("SIGKILL");
    await this.exited;
  }
}

export async function keysOf(map: SharedMap): Promise<string[]> {
  const keys: string[] = [];
  for await (const [key] of map.entries()) keys.push(key);
  return keys;
}
