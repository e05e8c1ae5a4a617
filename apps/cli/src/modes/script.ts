/**
 * Runs a script from standard input, up to the first error. Streams that are still open at the end keep the
 * script running.
 */
import { LatticeError, sizeText } from "@lattice/model";
import { EXIT_FAILURE, formatError, UsageError } from "../errors.ts";
import { INPUT_BYTES_MAX } from "../files/read-bounded.ts";
import { asksForJson, runWords } from "../line/run-line.ts";
import type { Session } from "../session/session.ts";
import { aborted, stopOnSignal } from "../process/signals.ts";
import { isComment, tokenize } from "../line/tokenizer.ts";
import type { World } from "../world.ts";
import { hasInvalidBytes, isTooLong, scriptLines, type ScriptLine } from "./script-lines.ts";
import { ScriptPipeline } from "./script-pipeline.ts";

export async function runScript(world: World, session: Session): Promise<number> {
  using stopping = stopOnSignal(world);
  const code = await runLines(world, session, stopping.signal);
  return stopping.exitCode ?? (session.subscriptions.hasFailed ? EXIT_FAILURE : code);
}

async function runLines(world: World, session: Session, signal: AbortSignal): Promise<number> {
  const pipeline = new ScriptPipeline(session, signal);
  for await (const lines of scriptLines(world.input, signal)) {
    for (let at = 0; at < lines.length && !signal.aborted;) {
      const { doneCount, error } = await pipeline.run(lines, at);
      at += doneCount;
      if (error !== undefined) {
        printError(session, error, { json: session.options.json, line: lines[at]!.number });
        return EXIT_FAILURE;
      }
      if (doneCount === 0 && !(await runLine(session, { ...lines[at++]!, signal }))) return EXIT_FAILURE;
      if (session.hasQuit) return 0;
    }
  }
  // The script was interrupted.
  if (signal.aborted) return EXIT_FAILURE;
  await Promise.race([session.subscriptions.ended(), aborted(signal), aborted(world.unread)]);
  return 0;
}

/** Returns whether the line succeeded, and prints the error if not. */
async function runLine(
  session: Session,
  { text, number, signal }: ScriptLine & { signal: AbortSignal },
): Promise<boolean> {
  let words: readonly string[] = [];
  try {
    if (isTooLong(text)) {
      throw new LatticeError(
        "too-large",
        `the command has more than ${sizeText(INPUT_BYTES_MAX)}: close its quotes, or give a large value as @FILE`,
      );
    }
    if (hasInvalidBytes(text) && !isComment(text)) {
      throw new UsageError(
        'the script is not UTF-8 text: save it as UTF-8, and write other bytes as hex:… in a command without "--"',
      );
    }
    words = tokenize(text);
    if (words.length > 0 && session.options.unread.aborted) {
      throw new LatticeError("cancelled", "the output was closed: the rest of the script was not run");
    }
    await runWords(session, words, signal);
    return true;
  } catch (error) {
    printError(session, error, { json: asksForJson(session, words), line: number });
    return false;
  }
}

function printError(
  { options: { console } }: Session,
  error: unknown,
  form: { json: boolean; line: number },
): void {
  console.err(formatError(error, { ...form, paint: console.paintError }));
}
