import type { Hlc } from "@lattice/model";
import type { CommandContext, QueryContext } from "./context.ts";
import type { Op, StateReader } from "./state.ts";

/** What a store type adds to reading the past. Without it, every query works on a replay of the log, and nothing can be restored. */
export interface PastUse<Payload> {
  /**
   * Answers a query for an earlier time without a replay. The context shows today's state. The reply must equal the one
   * that the query gives after a replay. Resolves to undefined if the query needs one.
   */
  answer?(context: QueryContext<Payload>, query: PastQuery): Promise<object | undefined>;
  /**
   * Submits operations that make today's state show what an earlier one did. Works in short steps, and yields the items of
   * each step after it has written them.
   */
  restore?(context: CommandContext<Payload>, task: RestoreTask): AsyncIterable<readonly RestoredItem[]>;
  /**
   * Submits operations that take some earlier ones back, and leaves alone what was changed since. Works in steps, like
   * `restore`.
   */
  revert?(
    context: CommandContext<Payload>,
    task: RevertTask<Payload>,
  ): AsyncIterable<readonly RestoredItem[]>;
}

export interface PastQuery {
  /** The camelCase name of the method, such as `get`. */
  readonly name: string;
  readonly request: object;
  /** Operations with a greater timestamp do not count. */
  readonly until: Hlc;
}

export interface RestoreTask {
  /** The earlier state. */
  readonly past: StateReader;
  /** Limits the task to the items whose subject starts with this. */
  readonly prefix: Uint8Array;
  /** Yield the same items, but submit nothing. */
  readonly dryRun: boolean;
}

export interface RevertTask<Payload> {
  /** The operations to take back, latest first. It can be read once. */
  readonly ops: Iterable<Op<Payload>>;
  /** The state that the store would have had without them, at the time of the latest. */
  readonly past: StateReader;
  /** Yield the same items, but submit nothing. */
  readonly dryRun: boolean;
}

/** Something that exists in the earlier state or in today's, such as a key. */
export interface RestoredItem {
  readonly subject: Uint8Array;
  /** `missing-file`: it stays as it is, because the content of its earlier file is not available. */
  readonly action: "added" | "changed" | "deleted" | "unchanged" | "missing-file";
  /** It had several values then, and gets the one that was shown. */
  readonly hadConflict?: boolean;
  /** Only in a revert: a later or concurrent write has changed all or a part of it, and that change stays. */
  readonly keepsLaterChange?: boolean;
  /** Only with `unchanged`: it differs, but stays as it is, because it is in a circle that the task cannot open or does not name. */
  readonly isSealed?: boolean;
  /** Only with `unchanged`: it stays deleted with its parent, which the task does not restore. */
  readonly isHidden?: boolean;
}
