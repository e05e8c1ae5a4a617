/** Tells a device how its copy of a store relates to those of the other members. */
import type { Store, Block } from "@lattice/kernel";
import { blockReason } from "@lattice/kernel/internal";
import { counted, say } from "@lattice/model";
import type { CustodyReport, NodeCore, PartReport } from "@lattice/node";
import { STATUS_BUSY_MS } from "../limits.ts";
import type { StoreStatus } from "../types.ts";
import type { Host } from "./host.ts";
import { isInSync } from "./is-in-sync.ts";
import { watch } from "./watch.ts";
import { whyOffline } from "./why-offline.ts";

export async function statusOf(host: Host, store: Store): Promise<StoreStatus> {
  const { node } = host;
  await node.noticeClock();
  const isPersistent = (await host.isPersistent?.()) ?? true;
  // Only a child can be stuck on a checkpoint, and apps watch the status of the root.
  const pruningOf = ({ store: part }: PartReport): string[] =>
    part === store ? [] : node.storeWarnings(part).map((warning) => say(warning));
  const keepers = node.keepersOf(store).length > 0 ? await node.keepers() : undefined;
  const ofKeepers = (part: PartReport): string[] =>
    keepers?.findings(part.store).map(({ reason }) => say(reason)) ?? [];
  const { parts, closed, unconfirmedCount, onlyHereFileCount } = await node.custody.report(store);
  return {
    isOnline: node.livePeers(store).length > 0,
    isInSync: failedAmong(node, closed).length === 0 && parts.every((part) => isInSync(node, part.store)),
    unconfirmedCount,
    unconfirmedFileCount: onlyHereFileCount,
    membership: node.departures.stateOf(store)?.kind ?? "member",
    isPersistent,
    warnings: [
      ...node.storeWarnings(store).map((warning) => say(warning)),
      ...whyOffline(node, store),
      ...parts.flatMap((part) =>
        [...problemsOf(host, part), ...pruningOf(part), ...ofKeepers(part)].map((text) =>
          part.store === store ? text : `${part.path}: ${text}`,
        ),
      ),
      ...closed.map((part) =>
        failedAmong(node, [part]).length > 0
          ? `${part.path}: ${say(part.problem)}`
          : `${part.path} does not sync, and may have unconfirmed writes: pass its store type in the option types`,
      ),
      ...(host.warnings ?? []),
    ].filter((text, at, all) => text !== "" && all.indexOf(text) === at),
  };
}

/** Leaves out the stores whose type this device has not loaded. A program that has the type reports on them. */
export function failedAmong(node: NodeCore, closed: CustodyReport["closed"]): CustodyReport["closed"] {
  return closed.filter((part) => node.types.some(({ type }) => type === part.type));
}

function problemsOf({ words }: Host, { store, filesProblem, lostFileCount }: PartReport): string[] {
  const blocked = (kind: Block["kind"]): string => say(blockReason(store.gate.find(kind)));
  return [
    blocked("returning"),
    blocked("disk-full"),
    blocked("locked"),
    filesProblem && `its files cannot be counted: ${say(filesProblem)}`,
    lostFileCount === 0
      ? ""
      : `${counted(lostFileCount, "file is", "files are")} damaged or missing ${words.here}`,
    blocked("needs-update"),
    store.ownChain.isCloned
      ? "another page or node has written with this identity: use it in one place only"
      : "",
  ].filter((text) => text !== "");
}

/** Yields the status now, and whenever it has changed. */
export function watchStatus(host: Host, id: string, signal: AbortSignal): AsyncIterable<StoreStatus> {
  return watch(host, id, {
    signal,
    stores: (store) => host.node.familyOf(store).open.map((part) => part.store),
    causes: ["writes", "disk", "holders"],
    read: (store) => statusOf(host, store),
    // The end of a comparison comes without an event.
    againMs: ({ isOnline, unconfirmedCount, unconfirmedFileCount }) =>
      isOnline && unconfirmedCount + unconfirmedFileCount > 0 ? STATUS_BUSY_MS : undefined,
  });
}
