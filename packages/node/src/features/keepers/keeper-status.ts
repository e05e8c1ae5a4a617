/** What one keeper holds of a root and all stores below it. */
import type { Store } from "@lattice/kernel";
import { bytesKey, withTimeout } from "@lattice/model";
import type { sync } from "@lattice/proto";
import { KEEPER_WAIT_MS } from "../../limits.ts";
import { familyOf } from "../custody/family.ts";
import type { RescueOptions } from "../custody/rescue.ts";
import type { NamedKeeper } from "./keeper-list.ts";

export interface KeeperStatus extends NamedKeeper {
  readonly isOnline: boolean;
  /** Undefined while it is offline. It covers all teams of the account. */
  readonly quota:
    | { readonly usedBytes: number; readonly quotaBytes: number; readonly isFull: boolean }
    | undefined;
  /** The writes on this node that it has not confirmed. */
  readonly lackedWriteCount: number;
  /** The files in this node's states that it is not known to hold. */
  readonly lackedFileCount: number;
}

export async function keeperStatus(
  root: Store,
  { identity, addresses, quotas }: NamedKeeper & { readonly quotas: () => readonly sync.Quota[] },
  { clock, catalog, connector, holdings, files }: RescueOptions,
): Promise<KeeperStatus> {
  const limit = { clock, timeoutMs: KEEPER_WAIT_MS };
  const reach = async (store: Store): Promise<boolean> => {
    connector.retrySoon(store);
    return (await withTimeout(limit, (over) => connector.attempt(store, identity, over))) !== undefined;
  };
  const isOnline = await reach(root);
  let [lackedWriteCount, lackedFileCount] = [0, 0];
  for (const { store } of familyOf(catalog, root).open) {
    if (isOnline && (await reach(store))) await holdings.refresh(store);
    const ofStore = await files?.ifUsed(store);
    const [referenced, only] = [ofStore?.referenced() ?? [], [identity]];
    if (isOnline) await ofStore?.copies.survey(referenced, only);
    lackedFileCount += referenced.filter((file) => ofStore!.copies.holdersOf(file, only).length === 0).length;
    // Every holder of the parent has the genesis.
    const allCount = store.history.local.summary().count - 1;
    lackedWriteCount += holdings.copies(store).get(bytesKey(identity))?.lackedCount ?? allCount;
  }
  const latest = quotas().at(-1);
  const quota = latest && {
    usedBytes: latest.usedBytes,
    quotaBytes: latest.quotaBytes,
    isFull: quotas().some(({ isRefusing }) => isRefusing) || latest.usedBytes >= latest.quotaBytes,
  };
  return { identity, addresses, isOnline, quota, lackedWriteCount, lackedFileCount };
}
