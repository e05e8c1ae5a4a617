/**
 * The error for a stream of a store that has ended by itself. Such a stream is meant to run until its caller
 * aborts it, so its end means that the store has closed. The code `closed` is the only one after which live
 * values do not retry.
 */
import { LatticeError } from "@lattice/model";

export function storeClosed(): LatticeError {
  return new LatticeError("closed", "the store is closed: open the team again");
}
