/** Finds the members and keepers that this node has reached, and that still have not taken this node's writes. */
import type { Store } from "@lattice/kernel";
import { bytesKey, equalBytes, idTimestamp, reason, type PubKey, type Reason } from "@lattice/model";
import { OUTDATED } from "@lattice/sync";
import type { Holdings } from "../receipts/holdings.ts";
import type { MemberPorts } from "../receipts/member-ports.ts";
import { familyOf } from "./family.ts";

export interface UntakenPorts extends MemberPorts {
  readonly holdings: Holdings;
  /** Why a keeper takes no more writes of these stores; undefined if it takes them. */
  readonly refusalOf: (stores: readonly Store[], keeper: PubKey) => Reason | undefined;
}

export interface Untaken {
  readonly peer: PubKey;
  readonly text: Reason;
  /** Whether the cause is known, so that more time would not have helped. */
  readonly isCertain: boolean;
  /** Whether no other peer has confirmed the writes either. */
  readonly isOnlyHere: boolean;
}

/** Looks at a store and those below it, after a sync, and names each peer once. A peer has `timeoutMs` to confirm. */
export async function untakenWrites(top: Store, ports: UntakenPorts, timeoutMs: number): Promise<Untaken[]> {
  const parts = familyOf(ports.catalog, top).open;
  const found = await Promise.all(parts.map(({ store }) => untakenIn(store, ports, timeoutMs)));
  const weight = ({ isCertain, isOnlyHere }: Untaken): number => 2 * Number(isCertain) + Number(isOnlyHere);
  const weightiestLast = found.flat().sort((a, b) => weight(a) - weight(b));
  return [...new Map(weightiestLast.map((each) => [bytesKey(each.peer), each])).values()];
}

async function untakenIn(store: Store, ports: UntakenPorts, timeoutMs: number): Promise<Untaken[]> {
  const { catalog, connector, holdings, membership } = ports;
  const root = catalog.rootOf(store)?.store;
  if (root === undefined || !store.isOpen) return [];
  const connected = connector.sessions(root).flatMap(({ peer, isLive }) => (isLive ? [peer] : []));
  const outdated = connector.refusals(root, OUTDATED).map(({ peer }) => peer);
  const peers = [...connected, ...outdated].filter((peer) => membership.isHolder(store, peer));
  const hasOwnWrites = holdings.entrusted(store).length > 0;
  const causeFor = (peer: PubKey): Reason | undefined => obstacleOf(store, { root, peer }, ports);
  const isLacking = (peer: PubKey, holders: readonly PubKey[]): boolean => {
    if (connector.session(store, peer)?.isSame === true && store.history.unsent.isEmpty) return false;
    const { isAbsent, lackedCount = 0 } = holdings.holdingOf(store, peer);
    // A full keeper also refuses new children, and the writes of others. A member may choose not to keep a child.
    if (ports.refusalOf([store, root], peer) !== undefined) {
      if (lackedCount > 0) return true;
    } else if (isAbsent) return false;
    return hasOwnWrites && !holders.some((holder) => equalBytes(holder, peer));
  };
  let lacking: PubKey[] = [];
  const isSettled = (holders: readonly PubKey[]): boolean => {
    lacking = store.isOpen ? peers.filter((peer) => isLacking(peer, holders)) : [];
    return timeoutMs === 0 || lacking.every((peer) => causeFor(peer) !== undefined);
  };
  await holdings.wait(store, isSettled, { timeoutMs });
  if (!store.isOpen) return [];
  return lacking.map((peer) => {
    const cause = causeFor(peer);
    const text =
      cause ?? reason`${membership.labelOf(store, peer)} has not confirmed the latest writes: sync again`;
    return { peer, text, isCertain: cause !== undefined, isOnlyHere: holdings.unconfirmedCount(store) > 0 };
  });
}

function obstacleOf(
  store: Store,
  { root, peer }: { root: Store; peer: PubKey },
  { connector, membership, refusalOf }: UntakenPorts,
): Reason | undefined {
  const refusal = refusalOf([store, root], peer);
  if (refusal !== undefined) return refusal;
  const name = membership.labelOf(store, peer);
  if (connector.refusalCode(root, peer) === OUTDATED) return `${name} needs an update`;
  if (connector.session(store, peer)?.apart !== undefined)
    return reason`${name} is on another checkpoint: see the warnings of both nodes`;
  const { local, unsent } = store.history;
  if (unsent.isEmpty || unsent.waitMs(idTimestamp(local.ownTip().id)) <= 0) return undefined;
  return reason`${name} does not get writes that are dated ahead: correct this machine's clock`;
}
