import type { LatticeError } from "@lattice/model";

/** Returns the error with which a promise rejects. */
export async function rejection(promise: Promise<unknown>): Promise<LatticeError> {
  const outcome = await promise.then(
    () => "resolved",
    (error: unknown) => error,
  );
  if (outcome === "resolved") throw new Error("it did not reject");
  return outcome as LatticeError;
}
