/** Says that a store is archived or destroyed, or that this node is no longer a member, and offers the next step. */
import type { ReactNode } from "react";
import type { daemon } from "@lattice/proto";
import { Notice } from "../parts/notice.tsx";
import { shownText } from "../text/shown-text.ts";
import { ACTION_TEXTS, useStoreActions, type StoreAction } from "./store-actions.ts";

const TITLES: Readonly<Record<string, string>> = {
  archived: "Archived",
  destroyed: "Destroyed",
  leaving: "Leaving",
  left: "No longer a member",
  removed: "Removed",
};

export interface StatusNoticeProps {
  readonly store: daemon.Store;
  readonly onAction: (action: StoreAction) => void;
}

export function StatusNotice({ store, onAction }: StatusNoticeProps): ReactNode {
  const offered = useStoreActions(store);
  const next = (["unarchive", "delete"] as const).find((action) => offered[action]);
  const button = next && (
    <button type="button" className="button" onClick={() => onAction(next)}>
      {ACTION_TEXTS[next].verb}
    </button>
  );
  return (
    <Notice kind="warning" actions={button}>
      <strong>{TITLES[store.status] ?? store.status}:</strong> {shownText(store.statusText)}.
    </Notice>
  );
}
