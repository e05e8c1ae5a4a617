/** Asks questions at the terminal. Most answers are secrets, so they are hidden by default. */
import { createInterface } from "node:readline";
import { Writable } from "node:stream";
import { LatticeError } from "@lattice/model";
import type { World } from "../world.ts";

export interface AskOptions {
  readonly signal: AbortSignal;
  readonly isShown?: boolean;
}

/** Returns one answer per prompt. Throws `cancelled` on Ctrl-C, Ctrl-D or an abort. */
export async function askUser(
  { input, errors, interrupt }: Pick<World, "input" | "errors" | "interrupt">,
  prompts: readonly string[],
  { signal, isShown = false }: AskOptions,
): Promise<readonly string[]> {
  const output = new Writable({
    write(chunk: Buffer, _encoding, done) {
      if (isShown) errors.write(chunk.toString());
      done();
    },
  });
  const reader = createInterface({ input, output, terminal: true, historySize: 0, signal });
  // In raw mode, the terminal does not turn Ctrl-C into a signal.
  reader.on("SIGINT", interrupt);
  const lines = reader[Symbol.asyncIterator]();
  const answers: string[] = [];
  try {
    for (const prompt of prompts) {
      reader.setPrompt(prompt);
      if (isShown) reader.prompt();
      else errors.write(prompt);
      const line = await lines.next();
      if (!isShown || line.done === true) errors.write("\n");
      if (line.done === true) throw new LatticeError("cancelled", "nothing was entered");
      answers.push(line.value);
    }
  } finally {
    reader.close();
  }
  return answers;
}
