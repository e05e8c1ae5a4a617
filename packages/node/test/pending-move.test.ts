import { expect, it } from "vitest";
import { MemoryStorage } from "@lattice/storage";
import { pendingMove, setPendingMove } from "../src/features/membership/account/move/pending-move.ts";
import { Inventory, INVENTORY_TABLES } from "../src/index.ts";

const accountHex = "ab".repeat(32);

it.each([
  {
    stored: `{"account":"${accountHex}","phraseKey":"0102","unsavedPhrase":"some words","sealed":"03"}`,
    move: {
      accountHex,
      phraseKey: Uint8Array.of(1, 2),
      unsavedPhrase: "some words",
      sealedPhrase: Uint8Array.of(3),
    },
  },
  {
    stored: `{"account":"${accountHex}","phraseKey":"","unsavedPhrase":"","sealed":""}`,
    move: { accountHex, phraseKey: undefined, unsavedPhrase: undefined, sealedPhrase: undefined },
  },
  { stored: "", move: undefined },
])("a pending move keeps its stored format (%#)", async ({ stored, move }) => {
  const inventory = new Inventory(new MemoryStorage({ tables: INVENTORY_TABLES }));
  await setPendingMove(inventory, move);
  expect(inventory.setting("account-move")).toBe(stored);
  expect(pendingMove(inventory)).toEqual(move);
});
