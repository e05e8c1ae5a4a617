import { execFile } from "node:child_process";
import type { Command } from "../docs/running-program.ts";

export interface Place {
  readonly cwd: string;
  readonly env?: NodeJS.ProcessEnv;
}

export interface Outcome {
  readonly code: number | string;
  readonly output: string;
  readonly errors: string;
}

export function runToEnd([program, ...words]: Command, place: Place, input = ""): Promise<Outcome> {
  return new Promise((resolve) => {
    const child = execFile(program, words, { ...place, maxBuffer: 64 << 20 }, (error, output, errors) =>
      resolve({ code: error === null ? 0 : (error.signal ?? error.code ?? 1), output, errors }),
    );
    child.stdin!.on("error", () => {}).end(input);
  });
}

/** Returns what the command has printed. Throws if it fails. */
export async function outputOf(command: Command, place: Place, input?: string): Promise<string> {
  const { code, output, errors } = await runToEnd(command, place, input);
  if (code !== 0) throw new Error(`${command.join(" ")} has ended with ${code}:\n${output}${errors}`);
  return output.trimEnd();
}
