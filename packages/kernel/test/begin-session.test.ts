import { kvstore } from "@lattice/kvstore";
import { utf8 } from "@lattice/model";
import { expect, it } from "vitest";
import { temporaryDirectory } from "../../../test/harness/temporary-directory.ts";
import { openStore } from "../src/index.ts";

it("a second session waits for the writes that the first one has just released", async () => {
  const directory = temporaryDirectory();
  await using store = await openStore({ directory, type: kvstore });
  await store.methods.put({ key: utf8("k"), value: utf8("v") });
  expect(store.replica.offered.setSum.count).toBe(1);
  store.replica.withheld.countSession(1);
  const first = store.history.unsent.release();
  await store.history.unsent.release();
  expect(store.replica.offered.setSum.count).toBe(store.log.head.wseq);
  await first;
});
