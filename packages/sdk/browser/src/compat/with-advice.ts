/** A leading tab of release 0.4 sends problems without advice. */
import type { Problem } from "@lattice/handle";

const WITH_LIST = /^((save|recover|removeFrom|delete)Account|(leave|destroy)Team)$/;

/** Completes the reply or the event of a call. */
export function withAdvice(call: string, value: unknown): unknown {
  const complete = (all: Partial<Problem>[]): unknown => all.map((each) => ({ advice: [], ...each }));
  if (WITH_LIST.test(call)) return complete(value as Problem[]);
  const status = value as { problems?: Problem[] } | undefined;
  return status?.problems ? { ...status, problems: complete(status.problems) } : value;
}
