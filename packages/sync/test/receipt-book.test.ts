import { expect, it } from "vitest";
import { Team } from "../../../test/harness/stores/team.ts";
import { ReceiptBook } from "../src/receipts/receipt-book.ts";
import { signReceipt } from "../src/receipts/receipt.ts";

it("a node replaces each wrong receipt of its copy, even if a later one of that copy is right", async () => {
  const team = new Team(2);
  const store = await team.member(0);
  const signer = team.signers[0]!;
  const peer = team.signers[1]!.publicKey;
  const book = new ReceiptBook({ store, signer, clock: team.clock, saved: [] });
  book.renew();
  const own = book.own!;
  book.add(signReceipt(signer, store.genesisHash, { ...own, serial: own.serial + 20 }), peer);
  book.renew();
  expect(book.own).toBe(own);
  book.add(signReceipt(signer, store.genesisHash, { ...own, serial: own.serial + 10, tips: [] }), peer);
  book.renew();
  expect(book.own).toMatchObject({ serial: own.serial + 21, tips: own.tips });
});
