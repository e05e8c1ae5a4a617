/** Shows the actions that archive or destroy a store or remove it from this node, and the choice of child stores. */
import type { ReactNode } from "react";
import type { daemon } from "@lattice/proto";
import { toHex } from "../text/hex.ts";
import { ChildChoice } from "./child-choice.tsx";
import { ACTION_TEXTS } from "./store-action-dialog.tsx";
import { useStoreActions, type StoreAction } from "./store-actions.ts";

export interface SettingsTabProps {
  readonly store: daemon.Store;
  readonly onAction: (action: StoreAction) => void;
}

export function SettingsTab({ store, onAction }: SettingsTabProps): ReactNode {
  const offered = useStoreActions(store);
  const actions = (Object.keys(offered) as StoreAction[]).filter((action) => offered[action]);
  const firstStep =
    store.parentId.length === 0
      ? "leave the store under Members"
      : "stop fetching it in its parent's Settings";
  return (
    <div className="columns">
      <ChildChoice id={toHex(store.id)} />
      <section className="card" aria-labelledby="settings-actions">
        <h2 id="settings-actions">Archive or delete</h2>
        {actions.map((action) => (
          <div key={action} className="store-action">
            <p>{ACTION_TEXTS[action].effect}</p>
            <button type="button" className="button" onClick={() => onAction(action)}>
              {ACTION_TEXTS[action].verb}
            </button>
          </div>
        ))}
        {offered.destroy || store.status === "destroyed" ? null : (
          <p className="muted">Admins can archive and unarchive a store. Only owners can destroy it.</p>
        )}
        {offered.delete ? null : <p className="muted">To delete only this node's copy, first {firstStep}.</p>}
      </section>
    </div>
  );
}
