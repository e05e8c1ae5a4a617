import { EventEmitter } from "node:events";
import { join } from "node:path";
import { Readable, Writable } from "node:stream";
import type { Answer } from "../../../apps/cli/demo/node-process.ts";

/** The sources have no page beside them. */
const BUILT_PAGE = join(import.meta.dirname, "../../../apps/cli/dist/web");

/** A command that runs from its sources in this process, without a terminal. */
export class InProcessCommand {
  readonly answer: Promise<Answer>;
  readonly #output = new Collected();
  readonly #errors = new Collected();
  readonly #signals = new EventEmitter();
  #isRunning = true;

  constructor(argv: readonly string[], { env, input = "" }: { env: NodeJS.ProcessEnv; input?: string }) {
    this.answer = this.#run(argv, env, input).finally(() => (this.#isRunning = false));
  }

  get isRunning(): boolean {
    return this.#isRunning;
  }

  get firstOutput(): Promise<string> {
    return this.#output.first.promise;
  }

  /** Resolves with the first line that a server prints. Rejects with its errors if it ends first. */
  async ready(): Promise<string> {
    const first = await Promise.race([this.firstOutput, this.answer]);
    if (typeof first !== "string") throw new Error(`the daemon did not start: ${first.err.trim()}`);
    return first.trimEnd();
  }

  terminate(): void {
    this.#signals.emit("SIGTERM");
  }

  async #run(argv: readonly string[], env: NodeJS.ProcessEnv, input: string): Promise<Answer> {
    // Programs that only start processes must not load the command.
    const { main } = await import("../../../apps/cli/src/main.ts");
    const { systemNodeAccess } = await import("../../../apps/cli/src/node-access.ts");
    const code = await main({
      argv,
      env,
      input: Readable.from([Buffer.from(input)]),
      output: this.#output,
      errors: this.#errors,
      unread: new AbortController().signal,
      outliveReader: () => {},
      node: {
        ...systemNodeAccess,
        open: ({ web, ...options }) =>
          systemNodeAccess.open({ ...options, ...(web && { web: { ...web, pageDirectory: BUILT_PAGE } }) }),
      },
      onSignal: (name, handler) => {
        this.#signals.on(name, handler);
        return () => void this.#signals.off(name, handler);
      },
      interrupt: () => {},
    });
    return { code, out: this.#output.text, err: this.#errors.text };
  }
}

class Collected extends Writable {
  readonly first = Promise.withResolvers<string>();
  readonly #parts: Buffer[] = [];

  override _write(part: Buffer, _encoding: BufferEncoding, done: () => void): void {
    if (this.#parts.push(part) === 1) this.first.resolve(this.text);
    done();
  }

  get text(): string {
    return Buffer.concat(this.#parts).toString();
  }
}
