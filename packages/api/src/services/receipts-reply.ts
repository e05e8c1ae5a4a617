/** Describes who holds what of a store. The command line and the page show these texts as they are. */
import { counted, durationText, toHex } from "@lattice/model";
import type { Store } from "@lattice/kernel";
import type { MemberHolding, Node, StoreHoldings } from "@lattice/node";
import type { daemon } from "@lattice/proto";

/** A directory of files that cannot be read must not hide the rest of a status. `store files` reports it. */
export async function onlyHereFileCount(
  node: Node,
  store: Store,
  how: { asks?: boolean } = {},
): Promise<number> {
  return (await node.files?.onlyHereCount(store, how).catch(() => 0)) ?? 0;
}

/** `awayMs` is 0 for the default. `fileCount` is that of `onlyHereFileCount`. */
export function receiptsReply(
  node: Node,
  store: Store,
  { awayMs = 0, fileCount }: { awayMs?: number; fileCount: number },
): daemon.ReceiptsReply {
  const holdings = node.holdings.of(store, { awayMs: awayMs || undefined });
  const members = node.membersOf(store);
  // Members end their sessions before they confirm a step down.
  const hasLeft = node.departures.stateOf(store)?.kind === "left" && !node.holdings.isOnlyHere(store);
  const writes = hasLeft ? "the members have all your writes" : storeSummary(holdings, store);
  const namesFiles = fileCount > 0 && holdings.members.length > 0;
  return {
    summary: namesFiles ? `${writes}; ${counted(fileCount, "file")} may exist only on this node` : writes,
    onlyHereFileCount: fileCount,
    unconfirmedCount: BigInt(hasLeft ? 0 : holdings.unconfirmedCount),
    members: holdings.members.map(toMemberReceipt),
    stableFrontier: holdings.stableFrontier.map(({ author, seq, id }) => ({
      author,
      name: members.memberName(author),
      seq: BigInt(seq),
      id,
    })),
  };
}

/** Completes a sentence that starts with the member's name. */
export function memberSummary(member: MemberHolding): string {
  const { isOnline, activeMs } = member;
  if (isOnline) return heldText(member);
  const contact = activeMs === 0 ? "never seen" : `offline for ${durationText(Date.now() - activeMs)}`;
  return `${heldText(member)}, ${contact}`;
}

export function memberLabel({ name, key }: Pick<MemberHolding, "name" | "key">): string {
  return name || toHex(key).slice(0, 8);
}

function toMemberReceipt(member: MemberHolding): daemon.MemberReceipt {
  const { key, name, lackedCount, hasOwnWrites, isOnline, activeMs, isAway } = member;
  return {
    peer: key,
    name,
    summary: memberSummary(member),
    ...(lackedCount !== undefined && { lackedCount: BigInt(lackedCount) }),
    hasOwnWrites,
    live: isOnline,
    activeMs: BigInt(Math.floor(activeMs)),
    away: isAway,
  };
}

function heldText({ lackedCount, isOutdated, hasOwnWrites }: MemberHolding): string {
  if (lackedCount === undefined)
    return `cannot confirm (${isOutdated ? "older software" : "no receipt yet"})`;
  if (lackedCount > 0) return `lacks ${counted(lackedCount, "write")}`;
  // This node lost writes that the receipt names, so it cannot tell which of its writes they follow.
  return hasOwnWrites ? "has everything" : "has not confirmed your latest write";
}

function storeSummary({ members, unconfirmedCount }: StoreHoldings, { log, author }: Store): string {
  if (unconfirmedCount > 0) {
    const isCertain = members.every(({ lackedCount = 0 }) => lackedCount >= unconfirmedCount);
    return isCertain
      ? `${counted(unconfirmedCount, "write exists", "writes exist")} only on this node`
      : `${counted(unconfirmedCount, "write")} may exist only on this node`;
  }
  if (members.length === 0) return "this store exists only on this node";
  if (log.tipsOf(author).length === 0) return "this node has not written yet";
  const heldCount = 1 + members.filter(({ hasOwnWrites }) => hasOwnWrites).length;
  return heldCount > members.length
    ? "everybody has your latest write"
    : `${heldCount} of ${members.length + 1} members have confirmed your latest write`;
}
