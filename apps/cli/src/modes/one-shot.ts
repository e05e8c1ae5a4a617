/** Runs a single command: `lattice COMMAND …`. A stream runs until a signal. */
import { findCommand } from "../commands/registry.ts";
import { InterruptedError, ReportedError } from "../errors.ts";
import { runWords } from "../line/run-line.ts";
import type { Session } from "../session/session.ts";
import { stopOnSignal } from "../process/signals.ts";
import type { World } from "../world.ts";

export async function runOneShot(world: World, session: Session, words: readonly string[]): Promise<number> {
  const isServer = findCommand(words)?.endsItself === true;
  using stopping = stopOnSignal(world, { isServer });
  try {
    await runWords(session, words, stopping.signal);
  } catch (error) {
    if (stopping.exitCode === undefined || error instanceof ReportedError) throw error;
    throw new InterruptedError(error, stopping.exitCode);
  }
  return stopping.exitCode ?? 0;
}
