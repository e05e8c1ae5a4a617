import type { daemon } from "@lattice/proto";
import { plainPaint } from "./paint.ts";
import type { RenderOptions } from "./reply.ts";
import { alignRows } from "./table.ts";
import { escapeText } from "./text.ts";
import { peerName } from "./value.ts";

/** The rows of `store status`: the summary, and the members that need attention. */
export function copiesRows(reply: daemon.ReceiptsReply, options: RenderOptions): string[][] {
  const behind = reply.members.filter(
    ({ lackedCount, hasOwnWrites, lackedStores }) =>
      lackedCount !== 0n || !hasOwnWrites || lackedStores.length > 0,
  );
  return [
    ...labelled("copies", [summaryText(reply, options), ...behind.map(memberText)], options),
    ...labelled("children", reply.children.map(childText), options),
  ];
}

export function receiptLines(reply: daemon.ReceiptsReply, options: RenderOptions): string[] {
  const stable = reply.stableFrontier.map(
    ({ author, name, seq }) => `up to write ${seq} of ${peerName({ name, peer: author })}`,
  );
  return alignRows([
    ...labelled("copies", [summaryText(reply, options)], options),
    ...labelled("members", reply.members.map(memberText), options),
    ...labelled("children", reply.children.map(childText), options),
    ...labelled(
      "stable",
      stable.length === 0 ? ["no write is confirmed by all active members"] : stable,
      options,
    ),
  ]);
}

function summaryText(
  { summary, unconfirmedCount, onlyHereFileCount, lostFileCount }: daemon.ReceiptsReply,
  { paint = plainPaint }: RenderOptions,
): string {
  return unconfirmedCount > 0n || onlyHereFileCount + lostFileCount > 0
    ? paint("warning", escapeText(summary))
    : escapeText(summary);
}

function memberText({ name, peer, summary, away }: daemon.MemberReceipt): string {
  return `${peerName({ name, peer })} ${escapeText(summary)}${away ? " (away)" : ""}`;
}

function childText({ path, summary }: daemon.ChildCopies): string {
  return escapeText(`${path}: ${summary}`);
}

function labelled(
  label: string,
  texts: readonly string[],
  { paint = plainPaint }: RenderOptions,
): string[][] {
  return texts.map((text, at) => [at === 0 ? paint("faint", label) : "", text]);
}
