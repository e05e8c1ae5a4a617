/** Yields the status of a device's account now, and whenever it has changed. */
import type { Store } from "@lattice/kernel";
import {
  advice,
  coded,
  equalBytes,
  idText,
  reason,
  storeIdOf,
  toHex,
  type Hash,
  type Reason,
} from "@lattice/model";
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
  const deleted = teams.filter(({ genesisHash, state }) => {
    const entry =
      state === "ended" && node.entries().find(({ row }) => equalBytes(row.genesisHash, genesisHash));
    return entry && node.lifecycle.isDestroyed(entry);
  });
  return {
    ...facts,
    isOnline: root !== undefined && node.livePeers(root).length > 0,
    teams: teams.map(({ genesisHash, role, name, state, isSaved }) => ({
      id: idText(storeIdOf(genesisHash)),
      name,
      state,
      ...(deleted.some((team) => team.genesisHash === genesisHash) && { isDeleted: true }),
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
    // An account that has ended cannot take a team off its list, and has a warning of its own.
    problems: [...warnings, ...(facts.state === "active" ? deleted.map(teamDeleted) : [])].map((said) =>
      problemIn(said),
    ),
  };
}

/** Without this warning, a team that is not open would vanish from the app's list without a word. */
function teamDeleted({ genesisHash, name }: { genesisHash: Hash; name: string }): Reason {
  const id = idText(storeIdOf(genesisHash));
  const text = reason`"${name}" was deleted: ${advice("leave-team", "leave it", name)} to delete your copy`;
  return coded("team-deleted", { team: name, id }, text);
}
