/** Asks for passwords at the terminal without showing them. */
import { createInterface } from "node:readline";
import { Writable } from "node:stream";
import { LatticeError } from "@lattice/model";
import type { World } from "../world.ts";

/** Returns one answer per prompt. Throws `cancelled` on Ctrl-C, Ctrl-D or an abort. */
export async function askSecretly(
  { input, errors, interrupt }: Pick<World, "input" | "errors" | "interrupt">,
  prompts: readonly string[],
  signal: AbortSignal,
): Promise<readonly string[]> {
  const nowhere = new Writable({ write: (_chunk, _encoding, done) => done() });
  const reader = createInterface({ input, output: nowhere, terminal: true, historySize: 0, signal });
  // In raw mode, the terminal does not turn Ctrl-C into a signal.
  reader.on("SIGINT", interrupt);
  const lines = reader[Symbol.asyncIterator]();
  const answers: string[] = [];
  try {
    for (const prompt of prompts) {
      errors.write(prompt);
      const line = await lines.next();
      errors.write("\n");
      if (line.done === true) throw new LatticeError("cancelled", "nothing was entered");
      answers.push(line.value);
    }
  } finally {
    reader.close();
  }
  return answers;
}
