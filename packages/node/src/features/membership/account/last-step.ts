import type { JoinStep } from "../joining/joining.ts";

/** Runs a join to its end, for a caller that shows no progress. A join yields at least one step, or throws. */
export async function lastStepOf(steps: AsyncIterable<JoinStep>): Promise<JoinStep> {
  let last: JoinStep | undefined;
  for await (const step of steps) last = step;
  return last!;
}
