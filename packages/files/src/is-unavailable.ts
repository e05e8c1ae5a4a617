/** Apart from the fetcher, which a page loads only with its first file. */
import { LatticeError } from "@lattice/model";

/** Whether an error of a fetch means only that the file is unavailable now. */
export function isUnavailable(error: unknown): boolean {
  return ["unavailable", "corrupt"].includes(LatticeError.from(error).code);
}
