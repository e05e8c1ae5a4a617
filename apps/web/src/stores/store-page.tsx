/** Shows a store with its tabs. */
import { useMutation } from "@tanstack/react-query";
import { Suspense, useState, type ReactNode } from "react";
import type { daemon } from "@lattice/proto";
import { toHex } from "@lattice/model/internal/bytes";
import { lattice } from "../connection/lattice.ts";
import {
  keys,
  useNodeStatus,
  usePeers,
  useStoreMethods,
  useStores,
  useStoreStatus,
} from "../data/queries.ts";
import { queryClient } from "../data/query-client.ts";
import { ConfirmButton } from "../inputs/confirm-button.tsx";
import { lazyView } from "../parts/lazy-view.ts";
import { Empty, Loading, LoadingUntil } from "../parts/loading.tsx";
import { Notice, Problem } from "../parts/notice.tsx";
import { PageHead } from "../parts/page-head.tsx";
import { Tabs } from "../parts/tabs.tsx";
import { Link } from "../routing/navigation.tsx";
import { storePath, type StoreRoute, type StoreView } from "../routing/route.ts";
import { DataTab } from "./data-tab.tsx";
import { StatusNotice } from "../settings/status-notice.tsx";
import { isClosed } from "./store-access.ts";
import type { StoreAction } from "../settings/store-actions.ts";
import { StoreHead } from "./store-head.tsx";

const ClosedData = lazyView(() => import("./closed-data.tsx"), "ClosedData");

const LockedData = lazyView(() => import("./locked-data.tsx"), "LockedData");

const ActivityTab = lazyView(() => import("../activity/activity-tab.tsx"), "ActivityTab");

const MembersTab = lazyView(() => import("../peers/members-tab.tsx"), "MembersTab");

const SettingsTab = lazyView(() => import("../settings/settings-tab.tsx"), "SettingsTab");
const StateTab = lazyView(() => import("../settings/state-tab.tsx"), "StateTab");
const MethodsTab = lazyView(() => import("../methods/methods-tab.tsx"), "MethodsTab");
const StoreActionDialog = lazyView(() => import("../settings/store-action-dialog.tsx"), "StoreActionDialog");

/** A tab opens on the first of its views. */
const TABS: readonly { readonly label: string; readonly views: readonly StoreView[] }[] = [
  { label: "Data", views: ["data"] },
  { label: "Activity", views: ["activity", "history"] },
  { label: "Members", views: ["members"] },
  { label: "Settings", views: ["settings", "methods", "state"] },
];

export function StorePage({ route }: { readonly route: StoreRoute }): ReactNode {
  const { data: stores, error, refetch } = useStores();
  const found = stores?.filter(({ id }) => toHex(id).startsWith(route.store)) ?? [];
  if (stores === undefined) {
    return (
      <div className="page">
        {error === null ? (
          <Loading what="the store" />
        ) : (
          <Problem error={error} onRetry={() => void refetch()} />
        )}
      </div>
    );
  }
  const store = found[0];
  if (store === undefined || found.length > 1) {
    return (
      <div className="page">
        <PageHead title="No such store" />
        <Empty>
          <p>
            {found.length > 1 ? "Several stores match" : "No store matches"} with <code>{route.store}</code>.
          </p>
          <Link className="button" to="/stores">
            Show all teams and stores
          </Link>
        </Empty>
      </div>
    );
  }
  return <OpenStore store={store} route={{ ...route, store: toHex(store.id) }} />;
}

interface OpenStoreProps {
  readonly store: daemon.Store;
  readonly route: StoreRoute;
}

function OpenStore({ store, route }: OpenStoreProps): ReactNode {
  const status = useStoreStatus(route.store);
  // The role decides which buttons a view has, and names decide how long its lines are.
  const peers = usePeers(route.store);
  const node = useNodeStatus();
  const [action, setAction] = useState<StoreAction>();
  const tabs = TABS.map(({ label, views }) => ({
    label,
    to: storePath(route.store, views[0]),
    isCurrent: views.includes(route.view),
  }));
  return (
    <div className="page page-store">
      <StoreHead store={store} status={status.data} />
      <LoadingUntil what="the store" queries={[status, peers, node]} />
      {store.problem === "" ? null : <Notice kind="problem">This store is closed: {store.problem}</Notice>}
      {status.data === undefined || status.data.projectionPaused === "" ? null : (
        <Notice kind="warning">The data shown may be outdated: {status.data.projectionPaused}</Notice>
      )}
      {store.status === "" ? null : <StatusNotice store={store} onAction={setAction} />}
      <Suspense>
        {action === undefined ? null : (
          <StoreActionDialog action={action} store={store} onClose={() => setAction(undefined)} />
        )}
      </Suspense>
      <PausedWrites id={route.store} reason={status.data?.writesPaused ?? ""} />
      <Tabs label="Views of this store" tabs={tabs} />
      <div className="tab-body">
        <Suspense fallback={<Loading what="the store" />}>
          <OpenView store={store} route={route} onAction={setAction} />
        </Suspense>
      </div>
    </div>
  );
}

function OpenView({
  store,
  route,
  onAction,
}: OpenStoreProps & { readonly onAction: (action: StoreAction) => void }): ReactNode {
  const { store: id, view, item } = route;
  if (store.locked === true && ["data", "methods", "activity"].includes(view)) return <LockedData id={id} />;
  switch (view) {
    case "data":
    case "methods":
      return <TypeView store={store} route={route} />;
    case "activity":
    case "history":
      return <ActivityTab store={store} route={route} />;
    case "members":
      return <MembersTab id={id} store={store} item={item} />;
    case "state":
      return <StateTab id={id} />;
    case "settings":
      return <SettingsTab store={store} onAction={onAction} />;
  }
}

/** A view that calls the methods of the store's type. */
function TypeView({ store, route }: OpenStoreProps): ReactNode {
  const { data: methods, error, refetch } = useStoreMethods(route.store);
  if (methods === undefined) {
    if (store.problem !== "") return null;
    if (error === null) return <Loading what="the store" />;
    return <Problem what="The store could not be loaded" error={error} onRetry={() => void refetch()} />;
  }
  const View = isClosed(store) ? ClosedData : route.view === "data" ? DataTab : MethodsTab;
  return <View store={store} id={route.store} methods={methods} item={route.item} />;
}

/** Says why this node cannot write after a lost disk, and offers to continue anyway. */
function PausedWrites({ id, reason }: { readonly id: string; readonly reason: string }): ReactNode {
  const resume = useMutation({
    mutationFn: () => lattice.store.resumeWrites({ store: id }),
    onSettled: () => queryClient.invalidateQueries({ queryKey: keys.status(id) }),
  });
  if (reason === "") return null;
  const button = (
    <ConfirmButton
      question="Write before this device's earlier writes are back? That can fork its history."
      verb="Accept"
      disabled={resume.isPending}
      onConfirm={() => resume.mutate()}
    >
      Resume writes
    </ConfirmButton>
  );
  return (
    <>
      <Notice kind="warning" actions={button}>
        Read-only: {reason}
      </Notice>
      <Problem what="Could not resume writes" error={resume.error} />
    </>
  );
}
