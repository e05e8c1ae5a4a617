/** Compares receipts with this node's log. Core. The cost depends on the number of authors, not on the length of the log. */
import { bytesKey, equalBytes, type PubKey } from "@lattice/model";
import type { Tip, WitnessLog } from "@lattice/kernel";
import { mayOmitTips, type Receipt } from "@lattice/sync";
import { commonPart, descendsFrom, isInLog } from "./common-part.ts";

/** The number of intentions in this log that the member certainly lacked when it signed. */
export function lackedCount(log: WitnessLog, receipt: Receipt): number {
  const namedByAuthor = byAuthor(receipt.tips);
  let count = 0;
  for (const [key, here] of byAuthor(log.tips())) {
    const named = namedByAuthor.get(key) ?? [];
    if (mayOmitTips(receipt, named) || here.every((tip) => named.some((each) => isSame(each, tip)))) continue;
    const { known = [], unknown = [] } = Object.groupBy(named, (tip) =>
      isInLog(log, tip) ? "known" : "unknown",
    );
    // A tip that has not arrived here may follow any intentions with lower sequence numbers.
    const possibleCount = unknown.reduce((sum, { seq }) => sum + Math.max(0, seq - 1), 0);
    count += Math.max(0, commonPart(log, here[0]!.author, [known]).restCount - possibleCount);
  }
  return count;
}

/** The number of the author's intentions that none of the receipts confirms. */
export function unconfirmedCount(log: WitnessLog, author: PubKey, receipts: readonly Receipt[]): number {
  return commonPart(log, author, [receipts.flatMap((receipt) => knownTips(log, receipt, author))]).restCount;
}

/** Whether the receipt confirms all these intentions of the log. */
export function confirms(log: WitnessLog, receipt: Receipt, writes: readonly Tip[]): boolean {
  return writes.every((write) =>
    knownTips(log, receipt, write.author).some((tip) => descendsFrom(log, tip, write)),
  );
}

/** The latest intentions that all holders have. A tip that has not arrived here confirms nothing. */
export function commonFrontier(log: WitnessLog, holders: readonly (readonly Tip[])[]): Tip[] {
  const grouped = holders.map(byAuthor);
  return [...byAuthor(log.tips())].flatMap(([key, here]) => {
    const known = grouped.map((tips) =>
      (tips.get(key) ?? []).filter((tip) => isSame(tip, here[0]!) || isInLog(log, tip)),
    );
    return commonPart(log, here[0]!.author, known).tips;
  });
}

function knownTips(log: WitnessLog, { tips }: Receipt, author: PubKey): Tip[] {
  return tips.filter((tip) => equalBytes(tip.author, author) && isInLog(log, tip));
}

function isSame(a: Tip, b: Tip): boolean {
  return a.seq === b.seq && equalBytes(a.id, b.id);
}

function byAuthor(tips: readonly Tip[]): Map<string, Tip[]> {
  return Map.groupBy(tips, ({ author }) => bytesKey(author));
}
