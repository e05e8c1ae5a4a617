import type { Live } from "@lattice/store/live";

/** A team's store of a type from `defineJsonStore`. Its value is the result of `read`. */
export interface JsonStore<Op, Value> extends Live<Value> {
  /** Resolves when the operation is on this device's disk, and the value shows it. */
  readonly submit: (op: Op) => Promise<void>;
}
