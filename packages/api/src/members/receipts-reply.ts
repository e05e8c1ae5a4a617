/** Puts into words who holds what of a store and those below it. The command line and the page show these texts as they are. */
import {
  advice,
  bytesKey,
  counted,
  durationText,
  equalBytes,
  joinReasons,
  reason,
  type Reason,
} from "@lattice/model";
import type { Store } from "@lattice/kernel";
import type { CustodyReport, MemberHolding, Node, PartReport } from "@lattice/node";
import { daemon } from "@lattice/proto";
import type { WithReasons } from "@lattice/rpc";

const NAMED_STORE_COUNT_MAX = 3;

/** `awayMs` is 0 for the default. */
export async function receiptsReply(
  node: Node,
  store: Store,
  { awayMs = 0, member: chosen }: { awayMs?: number; member?: Uint8Array } = {},
): Promise<WithReasons<daemon.ReceiptsReply>> {
  // Members end their sessions with a node that has left, so their receipts say nothing about today.
  if (node.departures.stateOf(store)?.kind === "left" && node.departures.isHandedOver(store))
    return daemon.ReceiptsReply.create({ summary: "the members have all your writes" });
  const report = await node.custody.report(store, { awayMs: awayMs || undefined });
  const [, ...children] = report.parts;
  const names = node.membersOf(store);
  const members = report.holdings.members.map((member) =>
    toMemberReceipt(member, { children, nowMs: node.nowMs }),
  );
  const noun = node.keepersOf(store).length === 0 ? "members" : "members and keepers";
  const isUncounted =
    report.closed.length > 0 || report.parts.some(({ filesProblem }) => filesProblem !== "");
  return {
    summary: joinReasons(
      [writesText(report, members, noun), ...filesTexts(report), ...closedTexts(report)],
      "; ",
    ),
    onlyHereFileCount: report.onlyHereFileCount,
    lostFileCount: report.parts.reduce((sum, part) => sum + part.lostFileCount, 0),
    unconfirmedCount: BigInt(report.unconfirmedCount),
    members,
    children: childrenOf(report),
    stableFrontier: report.holdings.stableFrontier.map(({ author, seq, id }) => ({
      author,
      name: names.memberName(author),
      seq: BigInt(seq),
      id,
    })),
    ...(isUncounted && { uncounted: true }),
    ...(chosen !== undefined && chosen.length > 0 && { byAuthor: authorCounts(node, store, chosen) }),
  };
}

function authorCounts(node: Node, store: Store, member: Uint8Array): daemon.AuthorCounts {
  const names = node.membersOf(store);
  const seqs = node.holdings.confirmed(store).find((each) => equalBytes(each.member, member))?.seqs ?? [];
  const confirmed = new Map(seqs.map(({ author, seq }) => [bytesKey(author), seq]));
  const written = store.history.local.tips().filter(({ seq }) => seq > 0);
  return {
    authors: [...Map.groupBy(written, ({ author }) => bytesKey(author))].map(([key, tips]) => ({
      author: tips[0]!.author,
      name: names.memberName(tips[0]!.author),
      seq: BigInt(Math.max(...tips.map(({ seq }) => seq))),
      confirmedSeq: BigInt(confirmed.get(key) ?? 0),
    })),
  };
}

/** Its `summary` completes a sentence that starts with the member's name. */
export function toMemberReceipt(
  member: MemberHolding,
  { children, nowMs }: { children: readonly Pick<PartReport, "path" | "copies">[]; nowMs: number },
): daemon.MemberReceipt {
  const { key, name, isOnline, activeMs, isAway } = member;
  const mapKey = bytesKey(key);
  let { lackedCount, hasOwnWrites } = member;
  const [absent, unconfirmed] = [[], []] as [string[], string[]];
  for (const { path, copies } of lackedCount === undefined ? [] : children) {
    const copy = copies.get(mapKey);
    if (copy?.lackedCount === undefined) (copy?.isAbsent === true ? absent : unconfirmed).push(path);
    lackedCount! += copy?.lackedCount ?? 0;
    hasOwnWrites &&= copy?.hasOwnWrites === true;
  }
  const stores = [...listed("does not keep", absent), ...listed("has not confirmed", unconfirmed)];
  const held =
    stores.length > 0 && lackedCount === 0 ? [] : [heldText({ ...member, lackedCount, hasOwnWrites })];
  const contact =
    activeMs === 0 ? "never seen" : `offline for ${durationText(Math.max(0, nowMs - activeMs))}`;
  return {
    peer: key,
    name,
    summary: [...held, ...stores, ...(isOnline ? [] : [contact])].join(", "),
    ...(lackedCount !== undefined && { lackedCount: BigInt(lackedCount) }),
    lackedStores: [...absent, ...unconfirmed],
    absent: member.isAbsent,
    hasOwnWrites,
    live: isOnline,
    activeMs: BigInt(Math.floor(activeMs)),
    away: isAway,
  };
}

function listed(verb: string, paths: readonly string[]): string[] {
  if (paths.length > NAMED_STORE_COUNT_MAX) return [`${verb} ${paths.length} child stores`];
  return paths.length === 0 ? [] : [`${verb} ${paths.map((path) => `"${path}"`).join(" and ")}`];
}

function heldText({ lackedCount, isAbsent, isOutdated, hasOwnWrites }: MemberHolding): string {
  if (isAbsent) return "does not keep this store";
  if (lackedCount === undefined)
    return `cannot confirm (${isOutdated ? "older software" : "no receipt yet"})`;
  if (lackedCount > 0) return `lacks ${counted(lackedCount, "write")}`;
  // This node lost writes that the receipt names, so it cannot tell which of its writes they follow.
  return hasOwnWrites ? "has everything" : "has not confirmed your latest write";
}

function writesText(
  { parts, holdings, unconfirmedCount }: CustodyReport,
  members: readonly daemon.MemberReceipt[],
  noun: string,
): string {
  if (unconfirmedCount > 0) return onlyHereText(parts);
  if (members.length === 0) return "this store exists only on this node";
  const written = parts.filter(({ store: { history, author } }) =>
    history.local.tips(author).some(({ seq }) => seq > 0),
  );
  if (written.length === 0) return "this node has not written yet";
  const hasAll = ({ key }: MemberHolding): boolean =>
    written.every(({ copies }) => copies.get(bytesKey(key))?.hasOwnWrites === true);
  const heldCount = 1 + holdings.members.filter(hasAll).length;
  if (heldCount > members.length) return "everybody has your latest write";
  return heldCount === 1
    ? "each of your writes has a second copy"
    : `${heldCount} of ${members.length + 1} ${noun} have confirmed your latest write`;
}

function onlyHereText(parts: readonly PartReport[]): string {
  const count = parts.reduce((sum, { unconfirmedCount }) => sum + unconfirmedCount, 0);
  const isCertain = parts.every(
    ({ unconfirmedCount, copies, isHeardFromAll }) =>
      unconfirmedCount === 0 ||
      (isHeardFromAll &&
        copies
          .values()
          .every(({ isAbsent, lackedCount = 0 }) => isAbsent || lackedCount >= unconfirmedCount)),
  );
  return isCertain
    ? `${counted(count, "write exists", "writes exist")} only on this node`
    : `${counted(count, "write")} may exist only on this node`;
}

/** In a store without other members, all files are only here. */
function filesTexts({ parts, holdings }: Pick<CustodyReport, "parts" | "holdings">): Reason[] {
  const sum = (field: "onlyHereFileCount" | "lostFileCount"): number =>
    parts.reduce((total, part) => total + part[field], 0);
  const [onlyHere, lost] = [
    holdings.members.length === 0 ? 0 : sum("onlyHereFileCount"),
    sum("lostFileCount"),
  ];
  const problem = parts.find(({ filesProblem }) => filesProblem !== "")?.filesProblem;
  return [
    ...(onlyHere === 0 ? [] : [`${counted(onlyHere, "file")} may exist only on this node`]),
    ...(lost === 0
      ? []
      : [
          reason`${counted(lost, "file is", "files are")} damaged or missing here: ${advice("verify", "verify the store")}`,
        ]),
    ...(problem === undefined
      ? []
      : [reason`some files cannot be counted, and may exist only on this node (${problem})`]),
  ];
}

function closedTexts({ closed }: CustodyReport): string[] {
  return closed.map(({ path }) => `"${path}" is not open, and may exist only on this node`);
}

function childrenOf({
  parts: [, ...children],
  holdings,
  closed,
  absent,
}: CustodyReport): WithReasons<daemon.ChildCopies>[] {
  const open = children.map((part) => {
    const writes = part.unconfirmedCount > 0 && holdings.members.length > 0 ? [onlyHereText([part])] : [];
    return {
      path: part.path,
      summary: joinReasons([...writes, ...filesTexts({ parts: [part], holdings })], "; "),
    };
  });
  return [
    ...open.filter(({ summary }) => summary !== ""),
    ...closed.map(({ path, problem }) => ({ path, summary: reason`not open: ${problem}` })),
    ...absent.map(({ path }) => ({ path, summary: "not on this node" })),
  ];
}
