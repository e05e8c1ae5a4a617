import { LatticeError } from "../../packages/model/src/index.ts";

/** The error with which the work must fail. */
export async function failureOf(work: PromiseLike<unknown>): Promise<LatticeError> {
  try {
    await work;
  } catch (error) {
    if (error instanceof LatticeError) return error;
    throw error;
  }
  throw new Error("did not fail");
}
