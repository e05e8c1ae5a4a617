/** For a running node of release 0.3 or 0.4, whose `Load` takes `$unset` for the name of a field. */
import { LatticeError } from "@lattice/model";

export function explainOldLoad(error: unknown): never {
  if (!LatticeError.from(error).message.includes('the name of the field "$unset"')) throw error;
  throw new LatticeError(
    "unimplemented",
    "the running node is too old to empty cells: restart it with this version",
  );
}
