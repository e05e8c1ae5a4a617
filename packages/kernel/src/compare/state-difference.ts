/** Words the finding that another member has the same writes, but a different state. */
import { coded, idText, LatticeError, reason, type PubKey, type Reason } from "@lattice/model";
import { ORDERED_LAYOUT_BASE, type StoreType } from "@lattice/store";
import type { Store } from "../driver/store.ts";
import { stateOf } from "../driver/state.ts";
import type { MemberCode, StateSummary } from "./state-summaries.ts";

/** For a program without a node. The writes have been exchanged all the same. */
export function differenceError(store: Store, peer: PubKey, summary: StateSummary | undefined): LatticeError {
  const member = idText(peer);
  const text = differenceReason(versionsText(store, summary), "open both with the same code");
  return new LatticeError(
    "failed-precondition",
    coded("states-differ", { member }, reason`the copy of ${member}: ${text}`),
  );
}

/** `versions` comes from `versionsText`. */
export function differenceReason(versions: string, remedy: Reason): Reason {
  return reason`it has the same writes but a different state (${versions}): ${remedy}`;
}

/** Names the version and the layout of the store type on both sides. A node of release 0.6 sends no summary. */
export function versionsText(store: Store, other: MemberCode | undefined): string {
  const { type } = store;
  const here = versionText(type, stateOf(store).summaries.code);
  const there = other === undefined ? "unknown" : versionText(type, other);
  return `${type.type} is ${here} here, and ${there} there`;
}

function versionText(type: StoreType, { schema, layout }: MemberCode): string {
  const isShifted = type.ordering !== undefined && layout > ORDERED_LAYOUT_BASE;
  return `version ${schema} with layout ${isShifted ? layout - ORDERED_LAYOUT_BASE : layout}`;
}
