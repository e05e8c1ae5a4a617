/** Decides which changes of a store's status the page offers. The node checks again. */
import type { daemon } from "@lattice/proto";
import { toHex } from "@lattice/model/internal/bytes";
import { useChildren, useStores, useStoreStatus } from "../data/queries.ts";
import { accessOf, isClosed } from "../stores/store-access.ts";

export type StoreAction = "archive" | "unarchive" | "destroy" | "delete";

export const ACTION_TEXTS: Readonly<Record<StoreAction, { readonly verb: string; readonly effect: string }>> =
  {
    archive: {
      verb: "Archive",
      effect:
        "Closes it and its child stores for all members. The data stays, and an admin can open it again.",
    },
    unarchive: { verb: "Unarchive", effect: "Opens it again for all members." },
    destroy: {
      verb: "Destroy",
      effect:
        "Closes it and its child stores for all members. This cannot be undone. Each member then deletes its own copy.",
    },
    delete: {
      verb: "Delete this copy",
      effect: "Deletes it and its child stores from this device. Other members keep their copies.",
    },
  };

export function useStoreActions(store: daemon.Store): Readonly<Record<StoreAction, boolean>> {
  const id = toHex(store.id);
  const parentId = toHex(store.parentId);
  const { data: status } = useStoreStatus(id);
  const { role, isAdmin } = accessOf(status);
  const parent = useStores().data?.find((each) => toHex(each.id) === parentId);
  const siblings = useChildren(parentId).data?.children;
  const isDestroyed = store.status === "destroyed";
  const isUnwanted =
    parentId === ""
      ? status !== undefined && role === "" && store.status !== "" && store.status !== "leaving"
      : siblings?.some(({ storeId, wanted }) => wanted && toHex(storeId) === id) === false;
  return {
    archive: isAdmin && !isClosed(store),
    unarchive: isAdmin && store.status === "archived" && (parent === undefined || !isClosed(parent)),
    destroy: role === "owner" && !isDestroyed,
    delete: isDestroyed || isUnwanted,
  };
}
