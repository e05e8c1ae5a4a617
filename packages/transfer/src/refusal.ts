import { LatticeError } from "@lattice/model/errors";

/** Returns the error for input that cannot be imported: a whole file, or one change that a store checks. */
export function refusal(text: string, line?: number): LatticeError {
  return new LatticeError("invalid-argument", line === undefined ? text : `line ${line}: ${text}`);
}
