import { LatticeError, type Clock } from "@lattice/model";
import type { Logged } from "./error-log.ts";

/**
 * The clock of all parts of a node. A timer may come to a store or an inventory that has closed or failed since it was
 * set. This logs the error, which would otherwise end the process with all other stores.
 */
export function loggingClock(clock: Clock, logged: Logged): Clock {
  const call = (callback: () => void): void => {
    try {
      callback();
    } catch (error) {
      if (!(error instanceof LatticeError)) throw error;
      logged("run a timer")(error);
    }
  };
  return {
    now: () => clock.now(),
    ...(clock.steadyMs && { steadyMs: () => clock.steadyMs!() }),
    after: (ms, callback) => clock.after(ms, () => call(callback)),
  };
}
