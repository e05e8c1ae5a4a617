import type { FileRef, Hash, IntentionId, PubKey } from "@lattice/model";
import type { Cache } from "./cache.ts";
import type { Circles } from "./circles.ts";
import type { Presence } from "./presence.ts";
import type { AuthorRole, Op, StateReader } from "./state.ts";

// Properties, not methods, so that handlers can destructure a context: `{ read, changes }`.

/** The context passed to a query. */
export interface QueryContext<Payload> {
  readonly read: StateReader;
  /**
   * Returns an operation of this store. Undefined if this node does not have it, if it was rejected or cut, or if it
   * does not belong to the store type.
   */
  readonly op: (id: IntentionId) => Op<Payload> | undefined;
  /** Returns an operation only if it is cut. Absent in a cluster, which has no cuts. */
  readonly cutOp?: (id: IntentionId) => Op<Payload> | undefined;
  /** True in a store with a window. `op` and `cutOp` then lack the operations that a checkpoint covers. */
  readonly hasWindow?: boolean;
  /** Absent in a cluster, and in a state of the past. */
  readonly log?: LogReader | undefined;
  /** For cursors that work on every node. Absent in a cluster, where positions do that. */
  readonly appliedWrites?: () => AppliedWrites;
  /** Returns a value in memory that matches the state now. Do not change it, and do not keep it across an `await`. */
  readonly cached: <Value>(cache: Cache<Payload, Value>) => Value;
  /** A method that only sets presence is a query, so readers may call it too. */
  readonly presence: Presence;
  /** Only for our own types, and only in an encrypted store. The first call loads code, and only that gives a promise. */
  readonly circles?: (() => Circles | Promise<Circles>) | undefined;
  /**
   * Lets other work run, between the steps of a long method. The state may change meanwhile, but it is never half rebuilt
   * afterwards. Absent if the method cannot be interrupted.
   */
  readonly pause?: () => Promise<void>;
}

interface LogReader {
  /** The id of the latest write, or of the one before `id` in time. `op` returns those that count. */
  readonly idBefore: (id?: IntentionId) => IntentionId | undefined;
  /** Whether the log begins at a checkpoint. */
  readonly isPruned: () => boolean;
}

/** The intention that carries a submitted operation. */
export interface Submitted {
  readonly id: IntentionId;
  readonly hash: Hash;
}

/** The context passed to a command. Until its first `await`, nobody else writes to the store. */
export interface CommandContext<Payload> extends QueryContext<Payload> {
  /** This node's key, which signs the operation. */
  readonly author: PubKey;
  /** This node's role now. It only allows an early error: other nodes run `apply`, not the command. */
  readonly role: AuthorRole | "reader";
  /** The first key of this node's person. Absent in a cluster. */
  readonly person?: PubKey | undefined;
  /** The schema of the store, as `schemaOf` gets it for a write of this command. Default: the newest of the type. */
  readonly schema?: number | undefined;
  /** Resolves when the operation is on disk. In a pipeline, it resolves at once and the reply waits for the disk. */
  readonly submit: (payload: Payload) => Promise<Submitted>;
  /**
   * Gets the whole content of a file onto this node's disk, so that an operation may name it. Resolves to false if no
   * member that is online has it. Others can write meanwhile. Absent if this node keeps no files.
   */
  readonly holdFile?: (file: FileRef) => Promise<boolean>;
}

/** The events of one or more operations that are now on disk. */
export interface Change<Event> {
  readonly kind: "change";
  readonly events: readonly Event[];
  /** The position after this change. */
  readonly position: Uint8Array;
}

/** Replaces changes that were dropped because the consumer was too slow. Read the state again. */
export interface Gap {
  readonly kind: "gap";
  readonly position: Uint8Array;
}

/**
 * Describes the writes that the state had at one moment. Unlike a position, this means the same on every node. The
 * *clock* of a write is its `timestamp`.
 */
export interface AppliedWrites {
  /** The same on all nodes of a store, and after its checkpoints. A copy of the store has another. */
  readonly storeId: Uint8Array;
  /** The last write of each author, and of each branch if an author has forked. */
  readonly latest: readonly { readonly author: PubKey; readonly id: IntentionId; readonly seq: number }[];
  /**
   * While this stays the same, the state changes only through writes with later clocks than their authors' `latest`.
   * Revocations, forks and late keys change it. It may also change without need.
   */
  readonly pastDigest: Uint8Array;
  /** Each author's first write that has no effect yet, because its key is missing or its schema is not agreed. */
  readonly waiting?: () => readonly { readonly author: PubKey; readonly id: IntentionId }[];
  /** The clock of the write at this place of the author's chain. Undefined if the log lacks it, or the author has forked. */
  readonly clockAt: (author: PubKey, seq: number) => bigint | undefined;
  /**
   * Whether this node has a write of the author whose id starts with these bytes, which must include its clock. Among
   * the writes that a checkpoint covers, it mostly knows only the time.
   */
  readonly hasWrite: (author: PubKey, idStart: Uint8Array) => boolean;
}

/** The context passed to a stream. */
export interface StreamContext<Payload, Event> extends QueryContext<Payload> {
  /** Returns the current position, to pass to `opsSince` later. 16 opaque bytes, valid only on this node. */
  readonly position: () => Uint8Array;
  /**
   * Returns the operations applied after `position`, oldest first. Undefined if the position is not from this
   * node.
   */
  readonly opsSince: (position: Uint8Array) => Iterable<Op<Payload>> | undefined;
  /**
   * Returns the changes from this call on, even if iteration starts later. Buffers 1,024 changes for a slow
   * consumer, then replaces them with one gap.
   */
  readonly changes: (signal: AbortSignal) => AsyncIterable<Change<Event> | Gap>;
  /** Whether the state cannot be read at this moment, although a change has just come. A gap follows when it can. */
  readonly isRebuilding?: () => boolean;
  /** Resolves after this time, or when the stream ends. It is for limiting a rate. Absent in a host without timers. */
  readonly rest?: (ms: number) => Promise<void>;
}
