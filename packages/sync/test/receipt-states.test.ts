import type { Store } from "@lattice/kernel";
import type { StateSummary } from "@lattice/kernel/internal";
import { concatBytes, sha256, utf8 } from "@lattice/model";
import { sync } from "@lattice/proto";
import { describe, expect, it } from "vitest";
import { put, signerOf, Team } from "../../../test/harness/stores/team.ts";
import { judgeDigest, type Receipt } from "../src/index.ts";
import { ReceiptBook } from "../src/receipts/receipt-book.ts";
import { shorten, signReceipt, verifyReceipt, withTips } from "../src/receipts/receipt.ts";

const ben = signerOf(1);
const PAUSE = { kind: "needs-update", type: undefined, needed: 9, supported: 4 } as const;

async function annsBook(): Promise<{ store: Store; book: ReceiptBook }> {
  const team = new Team(2);
  const store = await team.member(0);
  store.replica.withheld.countSession(1);
  await store.history.unsent.release();
  await put(store, "k", "v");
  const book = new ReceiptBook({ store, signer: signerOf(0), clock: team.clock, saved: [] });
  book.renew();
  return { store, book };
}

function differentFrom(store: Store): StateSummary {
  return { ...store.state!.summaries.own()!, digest: utf8("other") };
}

describe("a receipt with a summary", () => {
  it("can be made whole by appending its tips, as release 0.6 does", async () => {
    const { store, book } = await annsBook();
    const own = book.own!;
    const tips = sync.ReceiptBody.toBinary(sync.ReceiptBody.create({ tips: [...own.tips] }));
    expect(own.state).toBeDefined();
    expect(concatBytes(shorten(own).body, tips)).toEqual(own.body);
    expect(verifyReceipt(withTips(shorten(own), own.tips)!, store.genesisHash)).toBe(true);
  });

  it("is replaced by one without it when the node pauses", async () => {
    const { store, book } = await annsBook();
    store.gate.set("needs-update", () => PAUSE);
    book.renew();
    const paused = book.own!;
    book.renew();
    expect([paused.state, book.own === paused]).toEqual([undefined, true]);
    store.gate.set("needs-update", undefined);
    book.renew();
    expect(book.own!.state).toBeDefined();
  });
});

describe("a difference", () => {
  it.each<[string, (store: Store) => Partial<Receipt>, boolean]>([
    [
      "the same state",
      (store) => ({ state: store.state!.summaries.seal(store.state!.summaries.own()!) }),
      false,
    ],
    ["all writes and no state", () => ({}), false],
    ["a withdrawal", () => ({ tips: [] }), false],
    [
      "other writes",
      (store) => ({ tips: store.log.tips().map((tip) => ({ ...tip, id: store.log.at(1).intention.id })) }),
      true,
    ],
    ["an invalid summary", () => ({ state: Uint8Array.of(0xff) }), true],
  ])("after a receipt with %s", async (_, fieldsOf, stands) => {
    const { store, book } = await annsBook();
    const receive = (serial: number, fields: Partial<Receipt>): void => {
      const statement = { copy: store.instance, serial, timeMs: 1, tips: store.log.tips(), ...fields };
      book.add(signReceipt(ben, store.genesisHash, statement), ben.publicKey);
      book.states.compare();
    };
    const summary = differentFrom(store);
    receive(1, { state: store.state!.summaries.seal(summary) });
    expect(book.states.differenceWith(ben.publicKey)).toEqual(summary);
    await put(store, "k", "later");
    receive(2, fieldsOf(store));
    expect([book.states.hasDifferences, store.gate.blocks()]).toEqual([stands, []]);
  });
});

it("a peer without a summary, as in release 0.6, is judged by its digest", async () => {
  const { store } = await annsBook();
  const answer = { sameSet: true, isPartial: false, stateDigest: store.state!.digest() };
  const other = { ...answer, stateDigest: sha256(utf8("other")) };
  const verdicts = [answer, other, { ...other, isPartial: true }].map((each) => judgeDigest(store, each));
  expect(verdicts).toEqual(["same", "different", "partial"]);
});
