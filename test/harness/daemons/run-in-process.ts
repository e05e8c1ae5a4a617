import { Readable, Writable } from "node:stream";
import type { Answer } from "../../../apps/cli/demo/node-process.ts";

/** Runs a command from its sources, without a terminal and without signals. */
export async function runInProcess(
  argv: readonly string[],
  { env, input }: { env: NodeJS.ProcessEnv; input: string },
): Promise<Answer> {
  // Programs that only start processes must not load the command.
  const { main } = await import("../../../apps/cli/src/main.ts");
  const { systemNodeAccess } = await import("../../../apps/cli/src/node-access.ts");
  const [output, errors] = [new Collected(), new Collected()];
  const code = await main({
    argv,
    env,
    input: Readable.from([Buffer.from(input)]),
    output,
    errors,
    unread: new AbortController().signal,
    outliveReader: () => {},
    node: systemNodeAccess,
    onSignal: () => () => {},
    interrupt: () => {},
  });
  return { code, out: output.text, err: errors.text };
}

class Collected extends Writable {
  readonly #parts: Buffer[] = [];

  override _write(part: Buffer, _encoding: BufferEncoding, done: () => void): void {
    this.#parts.push(part);
    done();
  }

  get text(): string {
    return Buffer.concat(this.#parts).toString();
  }
}
