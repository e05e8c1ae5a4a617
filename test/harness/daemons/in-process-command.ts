import { EventEmitter } from "node:events";
import { Readable, Writable } from "node:stream";
import type { Answer } from "../../../apps/cli/demo/node-process.ts";

/** A command that runs from its sources in this process, without a terminal. */
export class InProcessCommand {
  readonly answer: Promise<Answer>;
  readonly #output = new Collected();
  readonly #errors = new Collected();
  readonly #signals = new EventEmitter();

  constructor(argv: readonly string[], { env, input = "" }: { env: NodeJS.ProcessEnv; input?: string }) {
    this.answer = this.#run(argv, env, input);
  }

  get firstOutput(): Promise<string> {
    return this.#output.first.promise;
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
      node: systemNodeAccess,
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
