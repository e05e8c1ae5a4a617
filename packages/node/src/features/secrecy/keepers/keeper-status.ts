/** Asks the keepers what they hold of a root and all stores below it. */
import type { Store } from "@lattice/kernel";
import { equalBytes, withTimeout, type PubKey } from "@lattice/model";
import { KEEPER_WAIT_MS } from "../../../limits.ts";
import type { Custody } from "../../copies/custody/custody.ts";
import type { Standing } from "../../copies/custody/standing.ts";
import type { NamedKeeper } from "../../../stores/keeper-list.ts";
import type { Quotas } from "./quotas.ts";
import type { SessionPorts } from "../../../sessions/session-ports.ts";

export interface KeeperStatus extends NamedKeeper {
  readonly isOnline: boolean;
  /** Undefined while it is offline. It covers all teams of the account. */
  readonly quota:
    | { readonly usedBytes: number; readonly quotaBytes: number; readonly isFull: boolean }
    | undefined;
  readonly standing: Standing;
  /** The writes on this node that it has not confirmed. */
  readonly lackedWriteCount: number;
  /** The files in this node's states that it is not known to hold. */
  readonly lackedFileCount: number;
}

export interface KeeperStatusPorts extends SessionPorts {
  readonly custody: Custody;
}

export async function keeperStatuses(
  root: Store,
  keepers: readonly NamedKeeper[],
  { clock, catalog, connector, custody, quotas }: KeeperStatusPorts & { readonly quotas: Quotas },
): Promise<KeeperStatus[]> {
  const limit = { clock, timeoutMs: KEEPER_WAIT_MS };
  const reach = async (store: Store, keeper: PubKey): Promise<boolean> => {
    connector.retrySoon(store);
    return (await withTimeout(limit, (over) => connector.attempt(store, keeper, over))) !== undefined;
  };
  const reachAll = async ({ identity }: NamedKeeper): Promise<boolean> => {
    if (!(await reach(root, identity))) return false;
    await Promise.all(catalog.below(root).map((child) => reach(child, identity)));
    return true;
  };
  const areOnline = await Promise.all(keepers.map(reachAll));
  await custody.refresh(root);
  const { standings, parts } = await custody.report(root);
  return keepers.flatMap((keeper, at) => {
    const standing = standings.find(({ key }) => equalBytes(key, keeper.identity));
    if (standing === undefined) return [];
    const { isFull, unheldCount: lackedWriteCount, lackedFileCount } = standing;
    const latest = quotas
      .of(
        parts.map(({ store }) => store),
        keeper.identity,
      )
      .at(-1);
    const quota = latest && { usedBytes: latest.usedBytes, quotaBytes: latest.quotaBytes, isFull };
    const { identity, addresses } = keeper;
    return {
      identity,
      addresses,
      isOnline: areOnline[at]!,
      quota,
      standing,
      lackedWriteCount,
      lackedFileCount,
    };
  });
}
