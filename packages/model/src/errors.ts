import type { AdviceKind } from "./reasons/advice-kind.ts";
import {
  adviceIn,
  codeIn,
  reasonWith,
  reword,
  say,
  type Advice,
  type Coded,
  type Reason,
  type Wording,
} from "./reasons/reason.ts";
import { hideTokens } from "./text/hide-tokens.ts";

export type { AdviceKind };
export type { ProblemCode, ProblemData } from "./reasons/problem-data.ts";
export * from "./reasons/reason.ts";
export { assertStackFor, isStackOverflow } from "./platform/stack.ts";

/**
 * All codes of a `LatticeError`. Each interface (gRPC, HTTP, command line) maps every code in a complete
 * table, so a missing one does not compile.
 */
export const ERROR_CODES = [
  "invalid-argument",
  "not-found",
  "ambiguous",
  "already-exists",
  "failed-precondition",
  "unauthenticated",
  "permission-denied",
  "invite-invalid",
  "invite-expired",
  "invite-used",
  "too-large",
  "conflict",
  "disk-full",
  "corrupt",
  "in-use",
  "unavailable",
  "resource-exhausted",
  "cancelled",
  "timeout",
  "unsupported-schema",
  "unimplemented",
  "closed",
  "internal",
] as const;

export type ErrorCode = (typeof ERROR_CODES)[number];

/** After these errors, the same call may succeed later without any change. */
const RETRYABLE: ReadonlySet<ErrorCode> = new Set([
  "disk-full",
  "in-use",
  "unavailable",
  "resource-exhausted",
  "timeout",
]);

export interface LatticeErrorOptions {
  /** Facts for programs. Never contains secrets or content of stores. */
  readonly details?: Readonly<Record<string, string>>;
  readonly cause?: unknown;
}

/** Recognizes errors of other copies of this package in the same process. */
const BRAND = Symbol.for("lattice.error");

/**
 * The error that all asynchronous and public functions throw. `message` says in one line what is wrong and,
 * if possible, what to do. If it was given as a `Reason`, `details.advice` has the advice in it, and `details.problem` its code and data, as JSON.
 * An error that quotes its cause has those of the cause, unless it has its own. A secret token in the message is cut to its head.
 *
 * `instanceof LatticeError` also recognizes errors of other copies of this package, for example from a store
 * type's dependencies, unless this copy does not know their code.
 */
export class LatticeError extends Error {
  override readonly name = "LatticeError";
  readonly code: ErrorCode;
  readonly details: Readonly<Record<string, string>>;

  constructor(code: ErrorCode, message: Reason, options: LatticeErrorOptions = {}) {
    super(hideTokens(say(message)), options.cause === undefined ? undefined : { cause: options.cause });
    this.code = code;
    const advice = adviceIn(message);
    const problem = codeIn(message);
    const { cause } = options;
    const quoted = cause instanceof LatticeError && this.message.includes(cause.message) ? cause.details : {};
    this.details = {
      ...(quoted["advice"] && { advice: quoted["advice"] }),
      ...(quoted["problem"] && { problem: quoted["problem"] }),
      ...options.details,
      ...(advice.length > 0 && { advice: hideTokens(JSON.stringify(advice)) }),
      ...(problem && { problem: hideTokens(JSON.stringify(problem)) }),
    };
  }

  static override [Symbol.hasInstance](value: unknown): boolean {
    // Subclasses inherit this method, but must match only themselves.
    return this === LatticeError ? isBranded(value) : super[Symbol.hasInstance](value);
  }

  get [BRAND](): true {
    return true;
  }

  /** Whether the same call may succeed later, and is safe to repeat. See `withOutcome`. */
  get retry(): boolean {
    const { outcome } = this.details;
    return RETRYABLE.has(this.code) && outcome !== "written" && outcome !== "unknown";
  }

  /** Wraps any caught value. Returns a `LatticeError` unchanged. */
  static from(error: unknown): LatticeError {
    if (error instanceof LatticeError) return error;
    if (error instanceof Error && error.name === "AbortError") {
      return new LatticeError("cancelled", "the call was cancelled", { cause: error });
    }
    const text = error instanceof Error ? error.message : String(error);
    return new LatticeError("internal", text, { cause: error });
  }
}

/** Returns the error of a call whose write has happened, or may have. A retry could write twice, so `retry` is false. */
export function withOutcome(
  error: unknown,
  outcome: "written" | "unknown",
  message: Reason = reasonOf(error),
): LatticeError {
  const { code, details, cause } = LatticeError.from(error);
  return new LatticeError(code, message, { details: { ...details, outcome }, cause });
}

/** Returns the message of any caught value, with its advice. */
export function reasonOf(error: unknown): Reason {
  const { message: text, details } = LatticeError.from(error);
  const advice = parsed<Advice[]>(details["advice"])?.filter?.((each) => typeof each?.text === "string");
  // For an invalid field, this detail has the words of the app's schema, which may be JSON too.
  const problem = parsed<Coded>(details["problem"]);
  return reasonWith(text, advice ?? [], problem?.code && problem.data ? problem : undefined);
}

/** Whether an error gives a kind of advice, for example that the caller can force what was refused. */
export function advises(error: unknown, kind: AdviceKind): boolean {
  return adviceIn(reasonOf(error)).some((each) => each.kind === kind);
}

/** Returns the error in the words of an edge. An error without advice stays as it is. */
export function worded(error: unknown, wording: Wording | undefined): unknown {
  const said = reasonOf(error);
  if (wording === undefined || typeof said === "string") return error;
  const { code, details, cause } = LatticeError.from(error);
  return new LatticeError(code, reword(said, wording), { details, cause });
}

function parsed<Value>(json = ""): Value | undefined {
  try {
    return JSON.parse(json) as Value;
  } catch {
    // There is none, or it was shortened on its way. The message is complete without it.
    return undefined;
  }
}

function isBranded(value: unknown): boolean {
  if (!(value instanceof Error)) return false;
  const { [BRAND]: brand, code } = value as { [BRAND]?: unknown; code?: unknown };
  return brand === true && typeof code === "string" && isErrorCode(code);
}

export function isErrorCode(text: string): text is ErrorCode {
  return (ERROR_CODES as readonly string[]).includes(text);
}
