/** The errors of `Load` and of an app's `insertMany`, which say how far such a call has come. */
import { counted, LatticeError } from "@lattice/model";

/**
 * Runs `body`, and adds to its error which row that is about. The number in the message and in the detail `row` counts
 * from 1.
 */
export function withRowNumber<T>(index: number, body: () => T): T {
  try {
    return body();
  } catch (cause) {
    if (!(cause instanceof LatticeError)) throw cause;
    const details = { ...cause.details, row: String(index + 1) };
    throw new LatticeError(cause.code, `row ${index + 1}: ${cause.message}`, { cause, details });
  }
}

/** Tells the caller how many rows were loaded before the error. They are not taken back. */
export function stoppedError(count: number, cause: LatticeError): LatticeError {
  const details = { ...cause.details, count: String(count) };
  return new LatticeError(cause.code, `stopped after ${counted(count, "row")}: ${cause.message}`, {
    cause,
    details,
  });
}
