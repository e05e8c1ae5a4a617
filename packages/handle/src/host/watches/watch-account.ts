/** Yields the status of a device's account now, and whenever it has changed. */
import type { Store } from "@lattice/kernel";
import { idText, storeIdOf, toHex } from "@lattice/model";
import type { Account } from "@lattice/node";
import { ACCOUNT_PAUSE_MS, STATUS_BUSY_MS } from "../../limits.ts";
import { problemIn } from "../../problem-of.ts";
import type { AccountStatus, Role } from "../../types.ts";
import type { Host } from "../host.ts";
import { watch } from "./watch.ts";

const ROLES: readonly (Role | undefined)[] = [undefined, "reader", "writer", "admin", "owner"];

export async function* watchAccount(host: Host, signal: AbortSignal): AsyncIterable<AccountStatus> {
  const { node } = host;
  const account = await node.account();
  const stores = (root: Store): Store[] =>
    [root, ...account.teams()].flatMap((each) => node.familyOf(each).open.map(({ store }) => store));
  while (!signal.aborted) {
    const { root } = account;
    // One that is being created is not listed yet.
    if (root === undefined || !node.entries().some(({ store }) => store === root)) {
      const changes = account.changes(signal)[Symbol.asyncIterator]();
      const change = changes.next();
      yield await statusOf(host, account);
      if ((await change).done === true) return;
      await changes.return?.();
    } else
      yield* watch(host, idText(root.id), {
        signal,
        stores,
        causes: ["writes", "holders"],
        changes: (over) => account.changes(over),
        pauseMs: ACCOUNT_PAUSE_MS,
        read: () => statusOf(host, account),
        againMs: ({ isPhraseSaved, isSaved }) =>
          isPhraseSaved && !isSaved && node.livePeers().length > 0 ? STATUS_BUSY_MS : undefined,
      });
  }
}

async function statusOf({ node }: Host, account: Account): Promise<AccountStatus> {
  const {
    teams,
    devices,
    warnings,
    keepers: _keepers,
    gaps: _gaps,
    lockedExports: _locked,
    ...facts
  } = await account.status();
  const { root } = account;
  return {
    ...facts,
    isOnline: root !== undefined && node.livePeers(root).length > 0,
    teams: teams.map(({ genesisHash, role, name, state, isSaved }) => ({
      id: idText(storeIdOf(genesisHash)),
      name,
      state,
      isSaved,
      role: ROLES[role],
    })),
    devices: devices.map(({ key, name, isSelf, addedMs, hasEverything }) => ({
      key: toHex(key),
      name,
      isThisDevice: isSelf,
      ...(addedMs && { addedMs }),
      ...(hasEverything && { hasEverything }),
    })),
    problems: warnings.map((said) => problemIn(said)),
  };
}
