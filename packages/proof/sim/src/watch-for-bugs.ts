import { InvariantError } from "@lattice/model";
import { Violation } from "./violation.ts";

/**
 * Reports unhandled rejections and broken invariants until the result is called. A node survives a broken invariant,
 * and on a faulty disk, nothing else would tell it from an expected error.
 */
export function watchForBugs(fail: (error: unknown) => void): () => void {
  const broken = ({ stack }: Error): void => fail(new Violation("invariant", String(stack)));
  process.on("unhandledRejection", fail);
  InvariantError.watchers.add(broken);
  return () => {
    process.off("unhandledRejection", fail);
    InvariantError.watchers.delete(broken);
  };
}
