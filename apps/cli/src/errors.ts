/** Errors of the command line. Each prints one line on stderr and sets the exit code. */
import { LatticeError, reasonOf, say, type ErrorCode } from "@lattice/model";
import { hideTokens } from "@lattice/model/internal/pasted";
import { plainPaint, type Paint } from "./print/paint.ts";
import { jsonText, oneLine } from "./print/text.ts";
import { COMMAND_WORDING } from "./print/wording.ts";

export const EXIT_FAILURE = 1;
const EXIT_USAGE = 2;
const MESSAGE_LENGTH_MAX = 2_000;
/** Base32 that is neither a word nor hex. */
const TOKEN_LINE = /\b(?=[a-z]*[2-7])(?=[a-f2-7]*[g-z])[a-z2-7]{32,}\b/gi;
/** The rest of a database's URL, which has its password. Advice shows the form of such a URL with the word USER. */
const DATABASE_URL = /(?<=\bpostgres(?:ql)?:\/\/)(?!USER:PASSWORD@)[^\s"]+/g;

/** The command line is invalid. No request was sent. */
export class UsageError extends LatticeError {
  constructor(message: string, usage?: string) {
    const stop = message.endsWith("?") ? "" : ";";
    const text = shortened(hideSecrets(message).replace(DATABASE_URL, "…"));
    super("invalid-argument", usage === undefined ? text : `${text}${stop} usage: ${usage}`);
  }
}

/** A message quotes the wrong word, which can be a whole file. */
function shortened(text: string): string {
  return text.length <= MESSAGE_LENGTH_MAX ? text : `${text.slice(0, 100)}…${text.slice(-100)}`;
}

/** Also hides the lines of a wrapped token, which arrive as arguments or commands without its head. */
export function hideSecrets(text: string): string {
  return hideTokens(text).replace(TOKEN_LINE, "…");
}

/** An error that was already printed. It only sets the exit code. */
export class ReportedError extends LatticeError {
  constructor(cause: LatticeError) {
    super(cause.code, cause.message, { cause });
  }
}

/** A signal interrupted the command and determines the exit code. */
export class InterruptedError extends LatticeError {
  readonly exitCode: number;

  constructor(cause: unknown, exitCode: number) {
    const { code, message } = LatticeError.from(cause);
    super(code, message, { cause });
    this.exitCode = exitCode;
  }
}

export interface ErrorDocument {
  readonly error: { readonly code: ErrorCode; readonly message: string; readonly line?: number };
}

export function exitCodeOf(error: unknown): number {
  if (error instanceof InterruptedError) return error.exitCode;
  return error instanceof UsageError ? EXIT_USAGE : EXIT_FAILURE;
}

/** Returns the message of an error, with the commands that follow its advice. */
export function errorText(error: unknown): string {
  return say(reasonOf(error), COMMAND_WORDING);
}

/** `line` is the line number in a script. */
export function formatError(
  error: unknown,
  options: { json: boolean; line?: number; paint?: Paint },
): string {
  const { code } = LatticeError.from(error);
  const text = oneLine(errorText(error));
  if (options.json) {
    const at = options.line === undefined ? {} : { line: options.line };
    return jsonText({ error: { code, message: text, ...at } } satisfies ErrorDocument);
  }
  const mark = (options.paint ?? plainPaint)("error", "error:");
  return options.line === undefined ? `${mark} ${text}` : `${mark} line ${options.line}: ${text}`;
}
