/**
 * The interface of a replicated state machine. It changes only by entries of the log, in the same order on
 * every member.
 *
 * Rules
 *  1. `apply` is deterministic: the same requests give the same state and results on every member. It uses no clock and no
 *     randomness; times are part of the requests.
 *  2. The state and `applied` change in one transaction. After a crash, the machine returns to some earlier `applied`, at or
 *     after the last completed `checkpoint`, and the entries after it are applied again.
 *  3. `apply` is synchronous, and so is each step of `applyInSteps`. A request that cannot be carried out has an error as
 *     its result. If `apply` throws, the member fails.
 *  4. `stage` and `adopt` never run at the same time as each other or as `checkpoint`. `adopt` never runs during a pause.
 *  5. Members may run different releases. If a release changes an outcome of `apply`, the change must depend on the cluster
 *     version, which rises once all members support it.
 */
import type { EntryId, Membership } from "@lattice/raft";

export type Committed =
  | { readonly kind: "requests"; readonly id: EntryId; readonly requests: readonly Uint8Array[] }
  /** A final or a joint membership. */
  | { readonly kind: "membership"; readonly id: EntryId; readonly membership: Membership }
  /** A new leader's first entry, which changes only `applied`. */
  | { readonly kind: "nothing"; readonly id: EntryId };

/** Cluster versions are numbered from 1. */
export interface MachineVersions {
  /**
   * The version at `applied`. It starts at 1 and never falls. It is part of the state and of its snapshots.
   */
  readonly inForce: number;
  /** `apply` throws if a request puts a higher version in force. */
  readonly supported: number;
  /** The version that the previous release supports. A leader puts it in force without waiting for any member. */
  readonly base: number;
  /**
   * Returns the requests that put a version in force, for an entry of their own, or none if that has to wait.
   */
  readonly raise: (version: number) => readonly Uint8Array[];
  /** Returns the version that a request puts in force, if any. */
  readonly raisedBy: (request: Uint8Array) => number | undefined;
}

export interface StateMachine<Result> {
  /** Its index is 0 at first. */
  readonly applied: EntryId;
  /** The memory of the changes since the last checkpoint, if it can be much more than the size of their requests. */
  readonly pendingBytes?: number;
  /** Omit it if there is only one version. */
  readonly versions?: MachineVersions | undefined;
  /** Applies entries in one transaction. Returns the results of each entry's requests. */
  apply(committed: readonly Committed[]): readonly (readonly Result[])[];
  /**
   * Used instead of `apply` if it exists, with the same results. It pauses every few milliseconds, also within a
   * request, and the member goes on meanwhile. Readers must not see a part of a request, and a checkpoint must wait
   * for the end, when `applied` changes. A result that `isAwaited` denies is thrown away, so it may be incomplete.
   */
  applyInSteps?(
    committed: readonly Committed[],
    isAwaited: (entry: EntryId, at: number) => boolean,
  ): Iterator<ApplyPause<Result>, readonly (readonly Result[])[]>;
  /**
   * Called once for each request that has to wait for a pause. Returns its result if that depends on no state
   * and readers cannot observe the request.
   */
  preview?(request: Uint8Array, entry: EntryId): Result | undefined;
  /**
   * Makes everything applied so far durable, possibly with newer entries, and returns the last durable one.
   * Rejects with `disk-full` if there is no space; the machine is then unchanged, and the call can be
   * repeated.
   */
  checkpoint(): Promise<EntryId>;
  /** Returns the current state, which later entries do not change. Called right after `checkpoint`. */
  view(): StateView;
  /**
   * Stores another member's state durably beside the current one; `adopt` then switches to it. So a crash
   * leaves one or the other. `pieces` are those of the other member's view. If they end with an error,
   * `stage` stores nothing and rejects with it. It replaces what was staged before.
   */
  stage(id: EntryId, pieces: AsyncIterable<Uint8Array>): Promise<void>;
  /** The completely staged state, possibly from an earlier process. */
  readonly stagedId: EntryId | undefined;
  adopt(): Promise<void>;
  unstage(): Promise<void>;
  close(): Promise<void>;
}

export interface ApplyPause<Result> {
  /** The results so far. The last list is that of the current entry, whose next request may be partly applied. */
  readonly results: readonly (readonly Result[])[];
  /** Starts a forecast of the requests after the partly applied one, if that is possible. */
  readonly forecast: () => ResultForecast<Result> | undefined;
}

/**
 * Computes the results that requests will have when they are applied. It is called for all of them in order, each
 * before it is applied, until it returns "unknown". "skipped" is for a request that affects no other result.
 */
export type ResultForecast<Result> = (
  request: Uint8Array,
  entry: EntryId,
) => { readonly result: Result } | "skipped" | "unknown";

export interface StateView extends AsyncDisposable {
  readonly id: EntryId;
  /** Pieces have up to 256 KiB, and are the same on every member at the same index. */
  pieces(): AsyncIterable<Uint8Array>;
  /** What members compare, if the state has parts that each member derives for itself. Default: `pieces`. */
  comparedPieces?(): AsyncIterable<Uint8Array>;
}
