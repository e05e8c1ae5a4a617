import { expect, it } from "vitest";
import { ReceiptBook } from "../src/receipts/receipt-book.ts";
import { signReceipt } from "../src/receipts/receipt.ts";
import { Club } from "./stores.ts";

it("a node replaces each wrong receipt of its copy, even if a later one of that copy is right", async () => {
  const club = await Club.of(2);
  const store = await club.store(0);
  const [signer, peer] = [club.signers[0]!, club.signers[1]!.publicKey];
  const book = new ReceiptBook({ store, signer, clock: club.clock, saved: [] });
  book.renew();
  const own = book.own!;
  book.add(signReceipt(signer, store.genesisHash, { ...own, serial: own.serial + 20 }), peer);
  book.renew();
  expect(book.own).toBe(own);
  book.add(signReceipt(signer, store.genesisHash, { ...own, serial: own.serial + 10, tips: [] }), peer);
  book.renew();
  expect(book.own).toMatchObject({ serial: own.serial + 21, tips: own.tips });
});
