/** What ingest is given, and what it judges by. */
import type { Intention, PubKey, StoreId } from "@lattice/model";
import type { Newcomers, RoleSource } from "@lattice/systemstore";
import type { FloatingBuffer } from "./floating.ts";

/** An encoded intention from a peer, a file or an older log. It is not verified yet. */
export interface Offered {
  readonly body: Uint8Array;
  readonly signature: Uint8Array | undefined;
}

export interface IngestContext {
  readonly storeId: StoreId;
  readonly floating: FloatingBuffer;
  readonly roles: RoleSource;
  readonly isInRoot?: boolean;
  /** For a root store, so that one batch can bring an admission and what the new member has written. */
  readonly newcomers?: (() => Newcomers) | undefined;
  /**
   * This node's key. Its own intentions are accepted even if they are dated ahead: others have accepted them,
   * so this node's clock was set back, and without them the node would reuse their sequence numbers. The same
   * applies to what they cite. Undefined when a log is rebuilt.
   */
  readonly self?: PubKey;
  readonly citedByOwn?: ReadonlySet<string>;
  readonly nowMs: number;
  /** Caches which authors may write, for one step; empty at its start. */
  readonly writers: Map<string, boolean>;
  /** When a log is rebuilt, returns the time at which an intention was first witnessed. Default: now. */
  readonly wallMsOf?: (intention: Intention) => number | undefined;
}
