/** For a running node of release 0.1 or 0.2. After an update of the command, it lacks the newer methods until it restarts. */
import { LatticeError } from "@lattice/model";

export function lacksMethod(error: unknown): boolean {
  return LatticeError.from(error).code === "unimplemented";
}

/** Rethrows an error. If the node lacks the method, says what to do. */
export function explainOldNode(cause: unknown, purpose = "this"): never {
  if (!lacksMethod(cause)) throw cause;
  const text = `the running node is too old for ${purpose}: restart it with this version`;
  throw new LatticeError("unimplemented", text, { cause });
}
