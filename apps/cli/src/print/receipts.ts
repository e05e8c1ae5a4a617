import type { daemon } from "@lattice/proto";
import { plainPaint } from "./paint.ts";
import type { RenderOptions } from "./reply.ts";
import { alignRows } from "./table.ts";
import { escapeText } from "./text.ts";
import { shortHex } from "./value.ts";

/** The rows of `store status`: the summary, and the members that need attention. */
export function copiesRows(reply: daemon.ReceiptsReply, options: RenderOptions): string[][] {
  const behind = reply.members.filter(({ lackedCount, hasOwnWrites }) => lackedCount !== 0n || !hasOwnWrites);
  return labelled("copies", [summaryText(reply, options), ...behind.map(memberText)], options);
}

export function receiptLines(reply: daemon.ReceiptsReply, options: RenderOptions): string[] {
  const stable = reply.stableFrontier.map(
    ({ author, name, seq }) => `up to write ${seq} of ${nameOf(name, author)}`,
  );
  return alignRows([
    ...labelled("copies", [summaryText(reply, options)], options),
    ...labelled("members", reply.members.map(memberText), options),
    ...labelled(
      "stable",
      stable.length === 0 ? ["no write is confirmed by all active members"] : stable,
      options,
    ),
  ]);
}

function summaryText(
  { summary, unconfirmedCount, onlyHereFileCount }: daemon.ReceiptsReply,
  { paint = plainPaint }: RenderOptions,
): string {
  return unconfirmedCount > 0n || onlyHereFileCount > 0 ? paint("warning", summary) : summary;
}

function memberText({ name, peer, summary, away }: daemon.MemberReceipt): string {
  return `${nameOf(name, peer)} ${summary}${away ? " (away)" : ""}`;
}

function nameOf(name: string, key: Uint8Array): string {
  return escapeText(name) || shortHex(key);
}

function labelled(
  label: string,
  texts: readonly string[],
  { paint = plainPaint }: RenderOptions,
): string[][] {
  return texts.map((text, at) => [at === 0 ? paint("faint", label) : "", text]);
}
