import type { Context } from "../line/context.ts";

/** Whether a person reads the output. Any other output is for a program, and must stay as it was released. */
export function isAtTerminal({ output, session }: Context): boolean {
  return session.options.console.isTerminal && !output.json && session.options.mode !== "script";
}
