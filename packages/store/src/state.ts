/**
 * The tables of a store as its type sees them.
 */
import type { Hash, Hlc, IntentionId, PubKey } from "@lattice/model";

export interface StateRange {
  readonly gte?: Uint8Array;
  readonly gt?: Uint8Array;
  readonly lt?: Uint8Array;
  readonly lte?: Uint8Array;
  readonly reverse?: boolean;
  readonly limit?: number;
}

export interface StateTableReader {
  get(key: Uint8Array): Uint8Array | undefined;
  has(key: Uint8Array): boolean;
  /** Returns rows in key order. Do not continue the iteration after a write to the table. */
  range(range?: StateRange): Iterable<readonly [key: Uint8Array, value: Uint8Array]>;
  count(): number;
}

export interface StateTable extends StateTableReader {
  put(key: Uint8Array, value: Uint8Array): void;
  delete(key: Uint8Array): boolean;
}

export interface StateReader {
  /** Returns a table that the store type declared. */
  table(name: string): StateTableReader;
}

export interface StateTx {
  table(name: string): StateTable;
}

/** An operation from the log, with its payload decoded. */
export interface Op<Payload> extends Partial<Seeing> {
  readonly id: IntentionId;
  readonly hash: Hash;
  readonly author: PubKey;
  readonly seq: number;
  readonly timestamp: Hlc;
  /** The schema that the operation was written in. Default: the newest of the type. */
  readonly schema?: number | undefined;
  /** Its author's role when it wrote the operation, equal on all nodes. Only `apply` gets it. */
  readonly role?: AuthorRole | undefined;
  /** The layout in which `apply` and `applyCut` must write. Only a type with `layoutOf` gets it, and not in a cluster. */
  readonly layout?: number | undefined;
  /** The first key of its author's person. Only `apply` of a type with `tracksPeople` gets it, and not in a cluster. */
  readonly person?: PubKey | undefined;
  /** True in a cluster, where no operation with a lower id can follow, and none is undone. Only an ordered type gets it. */
  readonly isFinal?: boolean | undefined;
  readonly payload: Payload;
}

/** What the author of an operation had seen. Only types with `tracksSeen` may ask. */
export interface Seeing {
  /** Whether the operation `id` is in the causal past of this one. The answer is the same on all nodes. */
  readonly hasSeen: (id: Uint8Array) => boolean;
}

/** Who has written an operation. It is the same on all nodes. */
export interface Authority {
  readonly role: AuthorRole;
  /** The first key of each person in which the author could write. Only a hostile author has several. */
  readonly people: readonly PubKey[];
}

/** The roles that may write, in ascending order. */
export type AuthorRole = "writer" | "admin" | "owner";

/** An operation that is part of the state. */
export interface AppliedOp<Payload> extends Op<Payload> {
  /** Whether it went to `applyCut` instead of `apply`. */
  readonly isCut: boolean;
}

/** Recognizes refusals from any copy of this package in the process. */
const BRAND = Symbol.for("lattice.refusal");

/**
 * Thrown by `apply` to reject an operation. Everything that `apply` wrote for it is undone, and the message
 * becomes part of the state. So the decision and the message may depend only on the operation, or on state
 * that every causally consistent order shares.
 *
 * `instanceof Refusal` also recognizes refusals from other copies of this package. Otherwise nodes would
 * record different reasons, and their states would differ.
 */
export class Refusal extends Error {
  override readonly name = "Refusal";

  static override [Symbol.hasInstance](value: unknown): boolean {
    return this === Refusal
      ? value instanceof Error && (value as { [BRAND]?: unknown })[BRAND] === true
      : super[Symbol.hasInstance](value);
  }

  get [BRAND](): true {
    return true;
  }
}
