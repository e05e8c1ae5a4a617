/**
 * What a session sees of a store: the writes that peers may have, and who those peers are. A `Store` has this shape.
 *
 * It has no way to write, to read an unsent write or to open a payload. So a node that only keeps a store can sync it too.
 */
import type { StoreType } from "@lattice/store";
import type { Gate } from "../gate/gate.ts";
import type { SharedHistory } from "../history/history.ts";
import type { State } from "./state.ts";
import type { Store } from "./store.ts";

export interface SharedStore extends Pick<
  Store,
  "id" | "genesisHash" | "author" | "instance" | "roster" | "presence" | "listen" | "turn"
> {
  readonly history: SharedHistory;
  readonly gate: Pick<Gate, "find">;
  /** A peer may have writes of this node that were lost here. */
  readonly ownChain: Pick<Store["ownChain"], "tip" | "claim" | "dropClaim">;
  /** Peers compare these, to find damage and old software. */
  readonly state:
    | Pick<State, "digest" | "summaries" | "isDeferring" | "endDeferral" | "whenMerged">
    | undefined;
  readonly type: Pick<StoreType, "schema">;
}
