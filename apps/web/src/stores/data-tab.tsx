/** Shows the data of a store. The view depends on its service, not on the name of its type. */
import type { ComponentType, ReactNode } from "react";
import { lazyView } from "../parts/lazy-view.ts";
import type { StoreTabProps } from "./store-tab-props.ts";

const VIEW_OF_SERVICE: ReadonlyMap<string, ComponentType<StoreTabProps>> = new Map([
  ["lattice.kvstore.v1.KvStore", lazyView(() => import("../keys/keys-tab.tsx"), "KeysTab")],
  ["lattice.logstore.v1.LogStore", lazyView(() => import("../log/log-tab.tsx"), "LogTab")],
  ["lattice.rows.v1.Rows", lazyView(() => import("../tables/tables-tab.tsx"), "TablesTab")],
]);

const OtherView = lazyView(() => import("./listed-data.tsx"), "ListedData");

export function DataTab(props: StoreTabProps): ReactNode {
  const View = VIEW_OF_SERVICE.get(props.methods.service) ?? OtherView;
  return <View {...props} />;
}
