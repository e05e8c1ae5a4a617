/** The operations that add, remove and list keepers. */
import type { Store } from "@lattice/kernel";
import { advice, coded, LatticeError, reason, type Reason } from "@lattice/model";
import { LinkReminders, loadPushClient, type KeeperStatus, type NodeCore } from "@lattice/node";
import type { daemon } from "@lattice/proto";
import type { Member } from "@lattice/systemstore";
import { keepersOf } from "../keepers/holders.ts";
import { isKeyOf, KEY_DIGITS_MIN } from "../members/find-member.ts";
import { keeperText } from "../members/copy-status-text.ts";
import type { Operations } from "./operation.ts";

const NOTHING = new Uint8Array(0);
const NOT_TOLD =
  "the keeper was not told, so any copy that it has stays and uses the quota, and a recovery there may silently bring back old data: ask its operator to delete that copy, and tell all members to recover elsewhere";

export const keepers: Operations<"keepers"> = {
  addKeeper: {
    kind: "changes-members",
    defaults: { store: "", address: "", token: "" },
    async run(node, { store, ...choice }, { signal }) {
      const root = node.rootOf(node.open(store));
      const peer = await (await node.keepers()).add(root, { ...choice, signal });
      return { peer, name: node.labelOf(root, peer), ...(await reminderOf(node, root)) };
    },
  },
  removeKeeper: {
    kind: "changes-members",
    defaults: { store: "", keeper: "", force: false },
    optional: { dryRun: false },
    async run(node, { store, keeper, force, dryRun: isDryRun }, { signal, assertMayRemove }) {
      const root = node.rootOf(node.open(store));
      const { key: peer, name } = findKeeper(node, root, keeper);
      assertMayRemove?.(peer);
      const { isTold: told, warnings = [] } = await (
        await node.keepers()
      ).remove(root, peer, { force, isDryRun, signal });
      if (isDryRun === true) return { peer, name, told, warnings };
      const reply = { peer, name, told, ...(await reminderOf(node, root)) };
      reply.warnings.push(...warnings);
      if (!told) reply.warnings.push(coded("keeper-not-told", { keeper: name }, NOT_TOLD));
      return reply;
    },
  },
  setPush: {
    kind: "write",
    defaults: {
      store: "",
      endpoint: "",
      p256Dh: NOTHING,
      auth: NOTHING,
      vapidPublicKey: NOTHING,
      vapidPrivateKey: NOTHING,
      fallback: "",
      appUrl: "",
    },
    optional: { keeper: NOTHING, dryRun: false },
    async run(node, request, { signal }) {
      const { PushClient } = await loadPushClient();
      return await node.service(PushClient).set(node.rootOf(node.open(request.store)), request, signal);
    },
  },
  listKeepers: {
    kind: "read",
    defaults: { store: "" },
    async run(node, { store }) {
      const root = node.rootOf(node.open(store));
      const all = node.keepersOf(root).length === 0 ? [] : await (await node.keepers()).status(root);
      return { keepers: all.map((status) => toKeeper(status, node.labelOf(root, status.identity))) };
    },
  },
};

/** An account follows the keepers of its teams, which must not wait for a later start. */
async function reminderOf(node: NodeCore, root: Store): Promise<{ reminder?: Reason; warnings: Reason[] }> {
  if (node.hasAccount) await (await node.account()).settle();
  const { text } = node.service(LinkReminders).of(root) ?? {};
  return text === undefined ? { warnings: [] } : { reminder: text, warnings: [text] };
}

function findKeeper(node: NodeCore, store: Store, word: string): Member {
  const found = keepersOf(node, store).filter(({ key, name }) => name === word || isKeyOf(word, key));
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
  const { identity, addresses, isOnline, isOutdated, quota, lackedWriteCount, lackedFileCount, copyStatus } =
    status;
  return {
    peer: identity,
    name,
    addresses: [...addresses],
    live: isOnline || isOutdated,
    lackedCount: BigInt(lackedWriteCount),
    lackedFileCount,
    verdict: copyStatus.verdict,
    summary: `${isOutdated ? "needs an update, " : ""}${keeperText(copyStatus)}`,
    ...(quota && {
      quota: {
        usedSize: BigInt(quota.usedBytes),
        size: BigInt(quota.quotaBytes),
        full: quota.isFull,
        ...(copyStatus.outage && { outage: copyStatus.outage }),
      },
    }),
  };
}
