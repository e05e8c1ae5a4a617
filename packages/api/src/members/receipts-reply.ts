/** Puts into words who holds what of a store and those below it. The command line and the page show these texts as they are. */
import {
  advice,
  bytesKey,
  counted,
  equalBytes,
  idText,
  joinReasons,
  reason,
  type Reason,
} from "@lattice/model";
import type { Store } from "@lattice/kernel";
import type { CustodyReport, Node, PartReport, CopyStatus } from "@lattice/node";
import { daemon } from "@lattice/proto";
import type { WithReasons } from "@lattice/rpc";
import { KeyKind } from "@lattice/systemstore";
import { openBoth } from "../teams/resolve-team.ts";
import { copyStatusText } from "./copy-status-text.ts";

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
  const names = node.membersOf(store);
  const members = report.copyStatuses.map((each) => toMemberReceipt(each, node.nowMs));
  const noun = node.keepersOf(store).length === 0 ? "members" : "members and keepers";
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
    stableFrontier: report.stableFrontier.map(({ author, seq, id }) => ({
      author,
      name: names.memberName(author),
      seq: BigInt(seq),
      id,
    })),
    ...(report.isUncounted && { uncounted: true }),
    ...(chosen !== undefined && chosen.length > 0 && { byAuthor: authorCounts(node, store, chosen) }),
  };
}

function authorCounts(node: Node, store: Store, member: Uint8Array): daemon.AuthorCounts {
  const names = node.membersOf(store);
  const byAuthor = new Map<string, daemon.AuthorCounts["authors"][number]>();
  // Each store of a team counts the writes of an author from 1, so the two numbers add up.
  for (const each of openBoth(node, idText(store.id))) {
    const seqs = node.holdings.confirmed(each).find((held) => equalBytes(held.member, member))?.seqs ?? [];
    const confirmed = new Map(seqs.map(({ author, seq }) => [bytesKey(author), seq]));
    const written = each.history.local.tips().filter(({ seq }) => seq > 0);
    for (const [key, tips] of Map.groupBy(written, ({ author }) => bytesKey(author))) {
      const { author } = tips[0]!;
      const before = byAuthor.get(key) ?? { seq: 0n, confirmedSeq: 0n };
      byAuthor.set(key, {
        author,
        name: names.kindOf(author) === KeyKind.INVITE ? "an invite" : names.memberName(author),
        seq: before.seq + BigInt(Math.max(...tips.map(({ seq }) => seq))),
        confirmedSeq: before.confirmedSeq + BigInt(confirmed.get(key) ?? 0),
      });
    }
  }
  return { authors: [...byAuthor.values()] };
}

function toMemberReceipt(copyStatus: CopyStatus, nowMs: number): daemon.MemberReceipt {
  const { key, name, verdict, lackedCount, lackedFileCount, notKept, unconfirmed, apart } = copyStatus;
  return {
    peer: key,
    name,
    summary: copyStatusText(copyStatus, nowMs),
    verdict,
    ...(lackedCount !== undefined && { lackedCount: BigInt(lackedCount) }),
    ...(lackedFileCount > 0 && { lackedFileCount }),
    lackedStores: lackedCount === undefined ? [] : [...notKept, ...unconfirmed, ...apart],
    absent: copyStatus.isAbsent,
    hasOwnWrites: copyStatus.hasOwnWrites && !copyStatus.isAbsent && notKept.length === 0,
    live: copyStatus.isOnline,
    activeMs: BigInt(Math.floor(copyStatus.activeMs)),
    away: copyStatus.isAway,
  };
}

function writesText(
  { parts, copyStatuses, unconfirmedCount }: CustodyReport,
  members: readonly daemon.MemberReceipt[],
  noun: string,
): string {
  if (unconfirmedCount > 0) return onlyHereText(parts);
  if (members.length === 0) return "this store exists only on this node";
  const written = parts.filter(({ store: { history, author } }) =>
    history.local.tips(author).some(({ seq }) => seq > 0),
  );
  if (written.length === 0) return "this node has not written yet";
  const hasAll = ({ key }: CopyStatus): boolean =>
    written.every(({ copies }) => copies.get(bytesKey(key))?.hasOwnWrites === true);
  const heldCount = 1 + copyStatuses.filter(hasAll).length;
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
function filesTexts({ parts, copyStatuses }: Pick<CustodyReport, "parts" | "copyStatuses">): Reason[] {
  const sum = (field: "onlyHereFileCount" | "lostFileCount"): number =>
    parts.reduce((total, part) => total + part[field], 0);
  const onlyHere = copyStatuses.length === 0 ? 0 : sum("onlyHereFileCount");
  const lost = sum("lostFileCount");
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
  parts: [top, ...below],
  copyStatuses,
  closed,
  absent,
}: CustodyReport): WithReasons<daemon.ChildCopies>[] {
  // The data of a team has the team's path, and the summary covers it.
  const children = below.filter(({ path }) => path !== top?.path);
  const open = children.map((part) => {
    const writes = part.unconfirmedCount > 0 && copyStatuses.length > 0 ? [onlyHereText([part])] : [];
    return {
      path: part.path,
      summary: joinReasons([...writes, ...filesTexts({ parts: [part], copyStatuses })], "; "),
    };
  });
  return [
    ...open.filter(({ summary }) => summary !== ""),
    ...closed.map(({ path, problem }) => ({ path, summary: reason`not open: ${problem}` })),
    ...absent.map(({ path }) => ({ path, summary: "not on this node" })),
  ];
}
