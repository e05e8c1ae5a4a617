/** Implements `StoreService.Status`. For a team, the figures cover its root and its data. */
import type { Fork, Store } from "@lattice/kernel";
import { blockReason, lockedWrites } from "@lattice/kernel/internal";
import { bytesKey, say, type Reason } from "@lattice/model";
import type { Node } from "@lattice/node";
import type { daemon } from "@lattice/proto";
import type { WithReasons } from "@lattice/rpc";
import { roleName } from "@lattice/systemstore";
import { openBoth } from "../teams/resolve-team.ts";
import { toListedStore } from "./list-stores.ts";
import { toWindow } from "./pruning-handlers.ts";

type Figures = ReturnType<Store["status"]>;

export function statusOf(
  node: Node,
  text: string,
  receipts: WithReasons<daemon.ReceiptsReply>,
): WithReasons<daemon.StoreStatus> {
  const entry = node.resolve(text);
  const stores = openBoth(node, text);
  const [root, data = root] = stores;
  const figures = stores.map((store) => store.status());
  const sum = (countOf: (store: Store, its: Figures) => number): number =>
    stores.reduce((total, store, at) => total + countOf(store, figures[at]!), 0);
  const window = toWindow(node, data);
  const keeperCount = node.keepersOf(root).length;
  const lockedCount = entry.row.isEncrypted === true ? sum(countLocked) : 0;
  const authors = stores.flatMap(({ history }) => history.local.tips().map(({ author }) => bytesKey(author)));
  return {
    store: toListedStore(node, entry),
    schema: data.system.schemaNow(),
    intentionCount: BigInt(sum((_, { intentionCount }) => intentionCount)),
    authorCount: data === root ? figures[0]!.authorCount : new Set(authors).size,
    headCount: Math.max(...figures.map(({ headCount }) => headCount)),
    floatingCount: sum((_, { floatingCount }) => floatingCount),
    forkCount: sum((store, { forkCount }) => forkCount && forksIn(store).length),
    poisonCount: sum((_, { poisonCount }) => poisonCount),
    cutCount: sum((_, { cutCount }) => cutCount),
    projectedCount: BigInt(sum((_, { projectedCount }) => projectedCount)),
    projectionPaused: blockReason(root.gate.find("needs-update") ?? data.gate.find("needs-update")),
    memberCount: node.membersOf(root).memberKeys().length,
    role: roleName(root.roster.roleOf()),
    livePeers: node.livePeers(root),
    fingerprint: fingerprintOf(stores),
    // Half a rebuild or a merge is no state that another node could have.
    stateDigest: (data.gate.find("rebuilding") ? undefined : data.state?.digest()) ?? new Uint8Array(0),
    diskBytes: BigInt(sum((store) => node.diskBytes(store))),
    warnings: distinct([
      ...stores.flatMap((store) => warningsOf(node, store)),
      ...node.knownDifferences(root),
    ]),
    writesPaused: blockReason(pauseOf(root) ?? pauseOf(data)),
    lastBackupMs: BigInt(node.exporter.lastBackupMs(entry.row.id)),
    receipts,
    ...(window && { window }),
    ...(keeperCount > 0 && { keeperCount }),
    ...(lockedCount > 0 && { lockedCount }),
    level: root.system.levelNow(),
    rebuilding: stores.some(({ gate }) => gate.find("rebuilding") !== undefined),
    rejected: rejectedOf(figures),
  };
}

/** People who use one ticket at the same time fork its log, which is no fault. */
export function forksIn({ history, system }: Store): Fork[] {
  return history.local.forks().filter(({ author }) => !system.isTicket(author));
}

/** The two stores of a team often have the same warning. */
export function distinct(warnings: readonly Reason[]): Reason[] {
  return [...new Map(warnings.map((warning) => [say(warning), warning])).values()];
}

function countLocked(store: Store): number {
  return Iterator.from(lockedWrites(store)).reduce((count) => count + 1, 0);
}

/** Two nodes get the same result only if they have the same writes in each store. */
function fingerprintOf(stores: readonly Store[]): Uint8Array {
  return stores
    .map(({ history }): Uint8Array => history.local.summary().fingerprint)
    .reduce((all, next) => Uint8Array.from(all, (byte, at) => byte ^ next[at]!));
}

function warningsOf(node: Node, store: Store): Reason[] {
  const importing = store.gate.find("importing");
  return [
    ...(importing ? [blockReason(importing)] : []),
    ...node.storeWarnings(store),
    ...node.migrationWarnings(store),
  ];
}

function pauseOf({ gate }: Store): Parameters<typeof blockReason>[0] {
  const lacking = gate.find("missing-own-writes");
  return gate.find("returning") ?? (lacking?.cause === "rebuild" ? lacking : undefined);
}

function rejectedOf(figures: readonly Figures[]): Record<string, bigint> {
  const counts: Record<string, bigint> = {};
  for (const [why, count] of figures.flatMap(({ rejected }) => [...rejected]))
    counts[why] = (counts[why] ?? 0n) + BigInt(count);
  return counts;
}
