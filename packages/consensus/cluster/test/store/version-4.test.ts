/** `version-4.op.json` is an op that names the one before it, as a log of cluster version 4 has it. Never update it. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { fromHex, toHex, utf8 } from "@lattice/model";
import { expect, it } from "vitest";
import { sequenceOp } from "../../src/store/compose-op.ts";
import { decodeStoreRequest, encodeStoreRequest, type StoreOp } from "../../src/store/store-request.ts";

const saved = JSON.parse(readFileSync(join(import.meta.dirname, "version-4.op.json"), "utf8")) as Record<
  "storeId" | "request" | "after" | "id",
  string
>;

it("an op of version 4 keeps its bytes and its id", () => {
  const op = decodeStoreRequest(fromHex(saved.request)!) as StoreOp;
  expect([op.store, op.seq, toHex(op.after!), toHex(op.payload)]).toEqual([
    "notes",
    2,
    saved.after,
    toHex(utf8("payload")),
  ]);
  expect(toHex(encodeStoreRequest(op))).toBe(saved.request);
  expect(toHex(sequenceOp(fromHex(saved.storeId)!, op).id)).toBe(saved.id);
});
