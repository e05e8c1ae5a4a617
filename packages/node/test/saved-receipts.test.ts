import { fromHex } from "@lattice/model";
import { ReceiptExchange } from "@lattice/sync";
import { FakeClock, signerNamed } from "@lattice/testkit";
import { expect, it } from "vitest";
import { World } from "../../../test/harness/stores/world.ts";
import { SavedReceipts } from "../src/features/copies/receipts/saved-receipts.ts";
import type { Inventory } from "../src/stores/inventory.ts";

/** Ben's receipt for his admission and one write, as release 0.7 has saved it. Later releases must read these bytes. */
const ROW = [
  "010000019b76daa80092b79cb5b08dfc0364970fd812a352eaa94cfd805f0e0ee45151aaf2977195000682958ec1db37198d",
  "54665fd815a4f9929b6cbb42932be482ee5e0d9a94770e0a2027ccc70eb25c4571d73588a9b1b2e8e2d277cf8816c053e4c1",
  "914bc39538775012080505050505050505180720e8073220080210011a0c5c0a6fa051eee481f51b27b4220c2815b30dd37d",
  "dd99cbf602912a4e0a2003759fed0728796dd086f924e7a29f34ba223fce5c871f7db782a737aa6676d810011a28019b76da",
  "a80000018702886bcf147c33648eadedcca9d282c3815f025f22e29aa3da32342edf0a6e2a4e0a2027ccc70eb25c4571d735",
  "88a9b1b2e8e2d277cf8816c053e4c1914bc39538775010011a28019b76daa800000298653a1d8f049bf568aa34939f5ba673",
  "4348ab8ddba78b2c299bfbdf4d25b712",
].join("");

it("reads a saved receipt of release 0.7, whose summary agrees with the state of the same writes", async () => {
  const ben = signerNamed("ben");
  const world = new World();
  await using store = await world.store();
  await store.ingest([world.admit(ben), world.forge(ben, world.first)]);
  const clock = new FakeClock();
  const inventory = { receipts: () => [fromHex(ROW)!] } as Pick<Inventory, "receipts"> as Inventory;
  const saved = new SavedReceipts({ inventory, clock, logged: () => () => undefined }).load(store.id);
  expect(saved).toMatchObject([{ member: ben.publicKey, serial: 7, timeMs: 1_000, tips: store.log.tips() }]);

  const ports = { members: () => [ben.publicKey], onReceipt: () => undefined };
  const { book } = new ReceiptExchange({ ...ports, store, signer: world.owner, clock, saved });
  const { summaries } = store.state!;
  const summary = summaries.open(saved[0]!.state!, ben.publicKey);
  expect([book.approve(saved[0]!), book.states.schemaOf(ben.publicKey)]).toEqual([true, 2]);
  expect(summaries.compare(summary)).toBe("same");
});
