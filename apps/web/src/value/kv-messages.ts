/** The messages of the service `lattice.kvstore.v1.KvStore` that the page uses. */

/** A message with a file has an empty value. */
export interface FileRef {
  readonly size: bigint;
  readonly hash: Uint8Array;
}

/** A write of a key: a current or an earlier one. */
export interface Head {
  readonly hash: Uint8Array;
  readonly author: Uint8Array;
  readonly timestamp: bigint;
  /** Undefined if the key was deleted. */
  readonly value?: Uint8Array;
  readonly file?: FileRef | undefined;
  /** Whether a revocation has taken its effect away. */
  readonly cut: boolean;
  /** The hashes of the writes that it replaced. Only a history has them, on request. */
  readonly supersedes?: readonly Uint8Array[];
}

export interface PutReply {
  readonly hash: Uint8Array;
}

export interface InspectReply {
  /** The first one is the value that `Get` returns. */
  readonly heads: readonly Head[];
}

export interface HistoryReply {
  /** The latest comes first. */
  readonly writes: readonly Head[];
  readonly next: Uint8Array;
}

/** A key whose heads differ. */
interface Conflict {
  readonly key: Uint8Array;
  readonly heads: number;
  /** Whether all heads are deletions. */
  readonly deleted: boolean;
}

export interface ConflictsReply {
  readonly conflicts: readonly Conflict[];
  readonly next: Uint8Array;
  /** Whether the page has ended before its limit. */
  readonly partial: boolean;
}
