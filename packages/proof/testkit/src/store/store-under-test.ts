import type { IntentionId } from "@lattice/model";
import type { StoreType } from "@lattice/store";
import type * as fc from "fast-check";
import type { MemoryReplica } from "./memory-replica.ts";

/**
 * A message, or a function that creates one. The function gets the author's replica, with everything that the
 * author has seen, and the ids of all operations, including those that the author has not seen.
 */
export type Writing<Client> =
  | object
  | ((replica: MemoryReplica<Client>, world: readonly IntentionId[]) => object);

export interface StoreSuiteOptions<Client> {
  /**
   * Payloads as honest authors write them. The suite adds malicious ones. Use only a few different keys, so
   * that operations conflict.
   */
  readonly ops: fc.Arbitrary<Writing<Client>>;
  /**
   * Requests by the method's local name. Some of them must succeed. Other methods get random messages with
   * values from the operations. For a query of a JSON type, give its arguments.
   */
  readonly requests?: Readonly<Record<string, fc.Arbitrary<Writing<Client>>>>;
  /** For a type with `isObsolete`, which must not change what the store contains. */
  readonly pruning?: {
    /** Replaces `ops` in that comparison, if they include malicious ones. */
    readonly ops?: fc.Arbitrary<Writing<Client>>;
    /** Returns what must be equal with and without the obsolete rows. Default: the answers of all queries. */
    readonly contentOf?: (replica: MemoryReplica<Client>) => unknown;
  };
  /**
   * A file beside the test, such as `seats.history.json`. The first run of each version records writes and their results in
   * it, and later runs fail if the code gives them another result. Commit it: in CI, a missing record fails.
   */
  readonly history?: string;
  /** Random cases per check. Default: 60. */
  readonly runs?: number;
  /** Repeats the random cases of a failure, which prints this number. */
  readonly seed?: number;
}

export interface StoreUnderTest<Client = any> extends StoreSuiteOptions<Client> {
  readonly type: StoreType<Client>;
}
