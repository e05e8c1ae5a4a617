/** Implements the methods of `StoreService` for keepers. */
import type { Store } from "@lattice/kernel";
import { advice, LatticeError, reason, toHex, type Reason } from "@lattice/model";
import { LinkReminders, type KeeperStatus, type Node } from "@lattice/node";
import type { daemon, StoreServiceClient } from "@lattice/proto";
import type { Handlers } from "@lattice/rpc";
import type { Member } from "@lattice/systemstore";
import { keeperText } from "../members/standing-text.ts";
import { keepersOf } from "./holders.ts";

const KEY_DIGITS_MIN = 4;

type KeeperHandlers = Pick<Handlers<StoreServiceClient>, "addKeeper" | "removeKeeper" | "listKeepers">;

export function keeperHandlers(node: Node): KeeperHandlers {
  return {
    addKeeper: async ({ store, address, token }, { signal }) => {
      const peer = await (await node.keepers()).add(node.open(store), { address, token, signal });
      return { peer, name: node.labelOf(node.open(store), peer), ...(await reminderOf(node, store)) };
    },
    removeKeeper: async ({ store, keeper, force }, { signal }) => {
      const keepers = await node.keepers();
      const opened = node.open(store);
      const { key: peer, name } = findKeeper(node, opened, keeper);
      const { isTold } = await keepers.remove(opened, peer, { force, signal });
      return { peer, name, told: isTold, ...(await reminderOf(node, store)) };
    },
    listKeepers: async ({ store }) => {
      const root = node.rootOf(node.open(store));
      const all = node.keepersOf(root).length === 0 ? [] : await (await node.keepers()).status(root);
      return { keepers: all.map((status) => toKeeper(status, node.labelOf(root, status.identity))) };
    },
  };
}

/** An account follows the keepers of its teams, which must not wait for a later start. */
async function reminderOf(node: Node, store: string): Promise<{ reminder?: Reason }> {
  if (node.hasAccount) await (await node.account()).settle();
  const { text } = node.service(LinkReminders).of(node.rootOf(node.open(store))) ?? {};
  return text === undefined ? {} : { reminder: text };
}

function findKeeper(node: Node, store: Store, word: string): Member {
  const found = keepersOf(node, store).filter(
    ({ key, name }) =>
      name === word || (word.length >= KEY_DIGITS_MIN && toHex(key).startsWith(word.toLowerCase())),
  );
  if (found.length > 1)
    throw new LatticeError("ambiguous", "the keys of several keepers start like that: give more digits");
  if (found[0] !== undefined) return found[0];
  // The word may be a token, so the error does not repeat it.
  throw new LatticeError(
    "not-found",
    reason`the store has no such keeper: give ${KEY_DIGITS_MIN} or more digits of a key from ${advice("list-keepers", "the list of keepers")}`,
  );
}

function toKeeper(status: KeeperStatus, name: string): daemon.Keeper {
  const { identity, addresses, isOnline, quota, lackedWriteCount, lackedFileCount, standing } = status;
  return {
    peer: identity,
    name,
    addresses: [...addresses],
    live: isOnline,
    lackedCount: BigInt(lackedWriteCount),
    lackedFileCount,
    verdict: standing.verdict,
    summary: keeperText(standing),
    ...(quota && {
      quota: { usedSize: BigInt(quota.usedBytes), size: BigInt(quota.quotaBytes), full: quota.isFull },
    }),
  };
}
