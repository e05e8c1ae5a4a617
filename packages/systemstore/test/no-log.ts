import type { FoldContext } from "../src/index.ts";

/** For folds without revocations, which ask nothing about the log. */
export const NO_LOG: FoldContext = {
  ancestry: { cites: () => false, positionOf: (id) => ({ id, isWithin: () => false }) },
};
