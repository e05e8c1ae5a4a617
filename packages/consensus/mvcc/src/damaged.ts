import { LatticeError } from "@lattice/model";

/** The error for stored data that this package cannot have written. */
export function damaged(what: string): LatticeError {
  return new LatticeError("corrupt", `${what} is damaged`);
}
