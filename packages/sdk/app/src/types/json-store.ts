/**
 * The public type of the result of `team.storeOf`. It is apart from its implementation in `own-store.ts`, which only
 * apps with store types of their own load.
 */
import type { Live } from "@lattice/store/live";

/** A team's store of a type from `defineJsonStore`. It is a live value, which has the result of the type's `read`. */
export interface JsonStore<Op, Value> extends Live<Value> {
  /** Writes an operation. Resolves when it is on this device's disk, and the value shows it. */
  readonly submit: (op: Op) => Promise<void>;
}
