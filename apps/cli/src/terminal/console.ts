/** Prints lines. The console of the prompt keeps them above the prompt. */
import { paintFor, type ColorChoice, type Paint } from "../print/paint.ts";
import { ProgressLine } from "./progress-line.ts";
import type { World } from "../world.ts";

export interface Console {
  /** Prints a line of output. */
  out(line: string): void;
  /** Like `out`, and resolves with whether the output has taken the line. */
  outAndWait(line: string): Promise<boolean>;
  /** Prints a note, warning or error. */
  err(line: string): void;
  /** Collects the texts of the warnings, so that a node in this process does not repeat them when it closes. */
  readonly warned?: Set<string>;
  /** Prints bytes unchanged, without a line break. */
  bytes(content: Uint8Array): void;
  /** Shows what the command is waiting for, if this is a terminal. `undefined` removes the text. */
  progress(text: string | undefined): void;
  /** Whether the output goes to a terminal. */
  readonly isTerminal: boolean;
  /** Colors for output, and for notes and errors. */
  readonly paint: Paint;
  readonly paintError: Paint;
}

export function streamConsole(
  world: Pick<World, "output" | "errors" | "env">,
  color: ColorChoice = "auto",
): Console {
  const progress = new ProgressLine(world);
  return {
    out: (line) => {
      progress.erase();
      world.output.write(`${line}\n`);
    },
    outAndWait: (line) => {
      progress.erase();
      return writeLine(world.output, line);
    },
    err: (line) => {
      progress.erase();
      world.errors.write(`${line}\n`);
    },
    bytes: (content) => {
      progress.erase();
      world.output.write(content);
    },
    progress: (text) => (text === undefined ? progress.erase() : progress.draw(text)),
    isTerminal: world.output.isTTY === true,
    ...paints(world, color),
  };
}

/** Resolves with whether the stream has taken the line. */
export function writeLine(output: World["output"], line: string): Promise<boolean> {
  return new Promise((resolve) => output.write(`${line}\n`, (error) => resolve(!error)));
}

export function paints(
  world: Pick<World, "output" | "errors" | "env">,
  color: ColorChoice,
): Pick<Console, "paint" | "paintError"> {
  const { output, errors, env } = world;
  return {
    paint: paintFor(color, { isTerminal: output.isTTY === true, env }),
    paintError: paintFor(color, { isTerminal: errors.isTTY === true, env }),
  };
}
