import { advice, LatticeError, reason } from "@lattice/model";

/**
 * Returns the error to throw if a row of the state is not one that `apply` wrote. It stops the store; any
 * other error in `apply` rejects the operation. So does this one if the store has a snapshot, which may be forged. Never throw it because of the content of an operation.
 */
export function damagedState(what: string, cause?: unknown): LatticeError {
  return new LatticeError(
    "corrupt",
    reason`state.db is damaged: ${what}; ${advice("rebuild", "rebuild the store")}`,
    { cause, details: { rows: "invalid" } },
  );
}
