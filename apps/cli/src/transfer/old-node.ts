import { LatticeError } from "@lattice/model";

/** Rethrows an error. If a node still runs the first release, says what to do. */
export function explainOldNode(cause: unknown): never {
  if (LatticeError.from(cause).code !== "unimplemented") throw cause;
  throw new LatticeError(
    "unimplemented",
    "the running node is too old for signed exports: restart it with this version",
    { cause },
  );
}
