/** The reasons why a store refuses an action. They are plain data; `Gate` says which one stops what. */
import type { PubKey } from "@lattice/model";

/** Stands for the schema of a write that this thread cannot apply. No schema is that high, so each change of members tries the write again. */
export const MORE_STACK: number = Infinity;

export type Block =
  | Archived
  | NeedsUpdate
  | Rebuilding
  | Returning
  | NotWriter
  | { readonly kind: "leaving" }
  | ShutOut
  | HasDataChild
  | MissingOwnWrites
  | Restored
  | Importing
  | DiskFull
  | Locked;

export type BlockOf<Kind extends Block["kind"]> = Extract<Block, { kind: Kind }>;

/** A member has taken the store out of use. It still syncs. */
interface Archived {
  readonly kind: "archived";
  /** `cut`: the member created the store after its role was revoked. */
  readonly cause: "archived" | "destroyed" | "cut";
  readonly by: PubKey;
  /** Empty if the member has no name. */
  readonly byName: string;
  /** The name of the store that the cause applies to, if that is one above this store. */
  readonly above?: string | undefined;
  /** The id of the root store to which the team has moved. */
  readonly movedTo?: string | undefined;
}

/** The state has stopped before a write that needs newer software, or is kept from code that has changed. */
interface NeedsUpdate {
  readonly kind: "needs-update";
  /** The store type whose schema is too old; undefined if it is the level of Lattice itself. */
  readonly type: string | undefined;
  /** `MORE_STACK` if the next write has overflowed the stack of this thread. */
  readonly needed: number;
  readonly supported: number;
  /** Set if this code gives earlier writes other results than the state has. */
  readonly cause?: "changed-code";
}

/** The state is being rebuilt from the log. */
interface Rebuilding {
  readonly kind: "rebuilding";
  readonly projectedCount: number;
  readonly intentionCount: number;
}

/** This node has lost its disk and has joined again. It waits for its earlier writes, without a time limit. */
interface Returning {
  readonly kind: "returning";
  /**
   * - `holders`: the members that have those writes are not connected
   * - `sync`: a session has not caught up yet
   * - `whole-copy`: no member with the whole store has answered
   * - `members`: the same, and this node does not even know the members
   */
  readonly waitsFor: "holders" | "sync" | "whole-copy" | "members";
  /** The names of the members that have those writes and are not connected. */
  readonly holders: readonly string[];
}

/**
 * This node has no role that may write. Every node that has the store was admitted to it. So if it is not a member here,
 * the intention that admits it is still on its way, or floats because a clock is wrong.
 */
type NotWriter = { readonly kind: "not-writer" } & (
  | { readonly cause: "reader" | "removed" | "not-admitted" }
  | { readonly cause: "clock-behind" | "admission-ahead"; readonly offsetMs: number }
);

/** Peers refuse this node as removed. Its log may still show a role, because members send a removed node nothing more. */
interface ShutOut {
  readonly kind: "shut-out";
  /** Says who has removed this node, and who reports that. */
  readonly why: string;
}

/** The store is the root of a team that keeps its data in a child store. */
interface HasDataChild {
  readonly kind: "has-data-child";
  /** The name of that child. */
  readonly child: string;
}

/** Part of this node's own chain is elsewhere, so a write would fork it. See `OwnChain`. */
interface MissingOwnWrites {
  readonly kind: "missing-own-writes";
  readonly cause: "backup" | "rebuild";
}

/** The store may come from a backup, and nothing shows yet that this node's own chain is complete. */
interface Restored {
  readonly kind: "restored";
}

/** An import has brought only a part of its file so far. It may still run, or was interrupted. */
interface Importing {
  readonly kind: "importing";
}

/** This node lacks the keys of some writes in an encrypted store, so the state does not show them. */
interface Locked {
  readonly kind: "locked";
  /** The names of the present writers that have made them. Empty if it has no keys at all. */
  readonly authors: readonly string[];
}

/** The last flush failed. */
interface DiskFull {
  readonly kind: "disk-full";
  /** The system's name for the error, such as "EIO", if it is not a lack of space. */
  readonly system: string | undefined;
}
