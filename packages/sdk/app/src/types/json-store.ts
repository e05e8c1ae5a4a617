/**
 * The public type of the result of `team.storeOf`. It is apart from its implementation in `own-store.ts`, which only
 * apps with store types of their own load.
 */
import type { JsonQueries, JsonReceipt } from "@lattice/store";
import type { Live } from "@lattice/store/live";

/** A team's store of a type from `defineJsonStore`. It is a live value, which has the result of the type's `read`. */
export interface JsonStore<Op, Value, Queries extends JsonQueries = {}> extends Live<Value> {
  /** Resolves to the value. In Node, it first waits for the writes of a reachable peer, as `submit` and `query` do. */
  readonly ready: () => Promise<Value>;
  /** Writes an operation. Resolves when it is on this device's disk, and all live values show it. */
  readonly submit: (op: Op) => Promise<JsonReceipt<Queries>>;
  /** Returns the result of one of the type's `queries`. It includes this app's earlier writes. */
  readonly query: <Name extends keyof Queries & string>(
    name: Name,
    args: Queries[Name]["args"],
  ) => Promise<Queries[Name]["result"]>;
  /**
   * Returns a query as a live value. Calls with equal arguments share it, so a component can call this in each render.
   * Throws `invalid-argument` if the arguments fail their schema.
   */
  readonly live: <Name extends keyof Queries & string>(
    name: Name,
    args: Queries[Name]["args"],
  ) => Live<Queries[Name]["result"]>;
  /**
   * Raises the store to this app's version of the type now, without waiting until all members have it. Only an admin may. It
   * cannot be undone, and the store pauses for members with an older app until they update. With `acceptChanges`, all
   * members accept that this code gives earlier writes other results.
   */
  readonly upgrade: (options?: { readonly acceptChanges?: boolean }) => Promise<void>;
}
