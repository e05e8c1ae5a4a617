/**
 * Checks receipts (weaver.md §10).
 *
 *  1. A node's receipt names only intentions that are durable in its log.
 *  2. In the end, every node has a receipt of every other one that agrees with that node's log. Among readers alone, one that
 *     leaves stays withdrawn, because nobody can record that it has left. Nor can a writer that lacks its own writes.
 */
import { bytesKey, toHex } from "@lattice/model";
import type { Store } from "@lattice/kernel";
import { isWithdrawal, mayOmitTips, type Receipt } from "@lattice/sync";
import type { Machine } from "../machine.ts";
import { Violation } from "../violation.ts";

const checked = new WeakSet<Receipt>();

/** Must be called after each step. `LogWatch` checks that durable intentions stay. */
export function checkOwnReceipt(machine: Machine, store: Store): void {
  const receipt = machine.node?.receiptOf(store, store.author);
  if (receipt === undefined || checked.has(receipt) || machine.isDamaged) return;
  checked.add(receipt);
  const early = receipt.tips.find(({ id }) => (store.log.wseqOf(id) ?? Infinity) > store.durableWseq);
  if (early !== undefined)
    throw new Violation(
      "receipt",
      `${machine.name} confirmed ${toHex(early.id).slice(16, 24)}, which is not durable`,
    );
}

/** Describes a receipt that disagrees with the logs; empty if there is none. All copies must have the same set. */
export function wrongReceipt(copies: readonly { machine: Machine; store: Store }[]): string {
  const hasWriter = copies.some(
    ({ machine, store }) => store.roster.can(machine.key, "write") && !store.gate.find("missing-own-writes"),
  );
  for (const { machine, store } of copies) {
    const { members } = machine.node!.holdings.of(store);
    for (const { machine: signer, store: theirs } of copies) {
      if (signer === machine) continue;
      const receipt = machine.node!.receiptOf(store, signer.key);
      if (receipt === undefined) return `${machine.name} has no receipt of ${signer.name}`;
      if (!hasWriter && isWithdrawal(receipt) && signer.node!.departures.isHandedOver(theirs)) continue;
      if (!agrees(receipt, theirs)) return `${machine.name} has an outdated receipt of ${signer.name}`;
      const lackedCount = members.find(({ key }) => bytesKey(key) === bytesKey(signer.key))?.lackedCount;
      if (lackedCount !== 0)
        return `${machine.name} says that ${signer.name} lacks ${lackedCount} intentions`;
    }
  }
  return "";
}

function agrees(receipt: Receipt, { log }: Store): boolean {
  const named = new Set(receipt.tips.map(({ id }) => bytesKey(id)));
  const byAuthor = Map.groupBy(receipt.tips, ({ author }) => bytesKey(author));
  const omitted = log.tips().filter(({ id }) => !named.delete(bytesKey(id)));
  return (
    named.size === 0 &&
    omitted.every(({ author }) => mayOmitTips(receipt, byAuthor.get(bytesKey(author)) ?? []))
  );
}
