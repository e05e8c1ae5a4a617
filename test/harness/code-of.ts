import { LatticeError } from "../../packages/model/src/index.ts";

/** Returns the code with which the work fails, or "none". */
export function codeOf(work: Promise<unknown>): Promise<string> {
  return work.then(
    () => "none",
    (error: unknown) => LatticeError.from(error).code,
  );
}
