/** Shows when a store was last backed up, and everything that is set or done for the whole store. */
import { Suspense, useState, type ReactNode } from "react";
import type { daemon } from "@lattice/proto";
import { toHex } from "@lattice/model/internal/bytes";
import { IS_INSPECTOR } from "../connection/inspector.ts";
import { useChildren, useStoreStatus } from "../data/queries.ts";
import { Button } from "../parts/button.tsx";
import { CopyButton } from "../parts/copy-button.tsx";
import { lazyView } from "../parts/lazy-view.ts";
import { LoadingUntil } from "../parts/loading.tsx";
import { UserText } from "../parts/user-text.tsx";
import { PersonSettings } from "../people/person-settings.tsx";
import { Link } from "../routing/navigation.tsx";
import { storePath } from "../routing/route.ts";
import { accessOf, isClosed } from "../stores/store-access.ts";
import { useOpenNoun } from "../stores/use-open-noun.ts";
import { BackupLead } from "./backup-lead.tsx";
import { ChildStores } from "./child-stores.tsx";
import { FileSpace } from "./file-space.tsx";
import { Keepers } from "./keepers.tsx";
import { NameSetting } from "./name-setting.tsx";
import { Setting, SettingGroup } from "./setting.tsx";
import { ACTION_TEXTS, useStoreActions, type StoreAction } from "./store-actions.ts";
import { UpgradeSetting } from "./upgrade-setting.tsx";
import "./settings.css";

const ImportDialog = lazyView(() => import("./import-dialog.tsx"), "ImportDialog");

export interface SettingsTabProps {
  readonly store: daemon.Store;
  readonly onAction: (action: StoreAction) => void;
}

export function SettingsTab({ store, onAction }: SettingsTabProps): ReactNode {
  const id = toHex(store.id);
  const { data: status } = useStoreStatus(id);
  const { mayArrange } = accessOf(status);
  const [isImporting, setImporting] = useState(false);
  if (IS_INSPECTOR)
    return (
      <div className="settings">
        {store.encrypted === true ? <Keepers id={id} mayChange={false} /> : null}
        <Advanced store={store} />
      </div>
    );
  return (
    <div className="settings">
      <BackupLead store={store} />
      <SettingGroup title="General">
        <NameSetting store={store} mayRename={mayArrange} />
        <Setting
          name="Import"
          help="Restore a backup, or import CSV or JSON Lines."
          actions={
            <Button icon="upload" onClick={() => setImporting(true)}>
              Import
            </Button>
          }
        />
        {mayArrange ? <UpgradeSetting store={store} /> : null}
      </SettingGroup>
      {status === undefined || isClosed(store) ? null : (
        <FileSpace store={store} diskBytes={status.diskBytes} />
      )}
      {status === undefined ? null : <ChildStores id={id} mayCreate={mayArrange} />}
      {store.encrypted === true ? <Keepers id={id} mayChange={mayArrange} /> : null}
      <PersonSettings />
      <ClosingActions store={store} onAction={onAction} />
      <Advanced store={store} />
      <Suspense>
        {isImporting ? <ImportDialog store={store} onClose={() => setImporting(false)} /> : null}
      </Suspense>
    </div>
  );
}

function ClosingActions({ store, onAction }: SettingsTabProps): ReactNode {
  const noun = useOpenNoun();
  const offered = useStoreActions(store);
  const siblings = useChildren(toHex(store.parentId));
  const actions = (Object.keys(offered) as StoreAction[]).filter((action) => offered[action]);
  const firstStep =
    store.parentId.length === 0
      ? `leave the ${noun} under Members`
      : "stop fetching it in the settings of its parent";
  return (
    <>
      <LoadingUntil what="the parent store" queries={store.parentId.length === 0 ? [] : [siblings]} />
      <SettingGroup title="Archive or delete">
        {actions.map((action) => (
          <Setting
            key={action}
            name={ACTION_TEXTS[action].verb}
            help={ACTION_TEXTS[action].effect}
            actions={
              <Button
                className={action === "destroy" || action === "delete" ? "setting-danger" : undefined}
                onClick={() => onAction(action)}
              >
                {ACTION_TEXTS[action].verb}
              </Button>
            }
          />
        ))}
        {offered.destroy || store.status === "destroyed" ? null : (
          <li className="row muted">Admins can archive and unarchive a store. Only owners can destroy it.</li>
        )}
        {offered.delete ? null : (
          <li className="row muted">To delete only the copy on this device, first {firstStep}.</li>
        )}
      </SettingGroup>
    </>
  );
}

function Advanced({ store }: { readonly store: daemon.Store }): ReactNode {
  const id = toHex(store.id);
  return (
    <SettingGroup title="Advanced">
      <Setting
        name={<Link to={storePath(id, "methods")}>Methods</Link>}
        help="Call any method of the store's type."
      />
      {IS_INSPECTOR ? null : (
        <Setting
          name={<Link to={storePath(id, "state")}>State</Link>}
          help="Verify or rebuild the store, and see its statistics and digests."
        />
      )}
      <Setting name="Id" help={<code>{id}</code>} actions={<CopyButton text={id} what="the id" />} />
      <Setting
        name="Type"
        help={
          <code>
            <UserText text={store.type} />
          </code>
        }
      />
    </SettingGroup>
  );
}
