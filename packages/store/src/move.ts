/** What a store type gets to *move* the data of a team's root into its data child (data-child.md). */
import type { IntentionId, PubKey } from "@lattice/model";
import type { StateReader } from "./state.ts";

/** Must not write. All earlier moves have a number, which is lower for an earlier one. */
export type PlanMove<Payload> = (move: Move<Payload>) => MovePlan<Payload>;

export interface Move<Payload> extends MoveHistory {
  /** The device that moves. */
  readonly author: PubKey;
  readonly root: StateReader;
  readonly child: StateReader;
  /** Writes of the root that name the items to look at. */
  readonly ops: readonly MovedOp<Payload>[];
}

export interface MovedOp<Payload> {
  readonly payload: Payload;
  /** `due`: it moves now. `cut`: it has lost its effect since an earlier move. `doubled`: several nodes have moved it while apart. */
  readonly kind: "due" | "cut" | "doubled";
}

export interface MoveHistory {
  /** Whether this write of the root moves now. */
  isDue(id: IntentionId): boolean;
  /** The earlier moves of this write of the root. */
  movesOf(id: IntentionId): readonly number[];
  /** The move that has made this write of the child. Undefined for a write of a user. */
  moveThatMade(write: { readonly id: IntentionId; readonly author: PubKey }): number | undefined;
}

export interface MovePlan<Payload> {
  /** Operations with data of the root. Later moves may replace it. */
  readonly copies: readonly Payload[];
  /** Operations that write a user's data again, to end its conflict with an outdated copy. They are written first. */
  readonly repairs: readonly Payload[];
}
