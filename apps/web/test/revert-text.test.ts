import { expect, test } from "vitest";
import { revertText } from "../src/settings/plain-import/revert-text.ts";

test("the Undo of an import says that a conflict does not come back", () => {
  const counts = { addedCount: 0, changedCount: 2, deletedCount: 0, keptCount: 0, missingFileCount: 0 };
  expect(revertText({ ...counts, conflictCount: 0 }, "keys")).toBe("Took back 2 keys.");
  expect(revertText({ ...counts, conflictCount: 1 }, "keys")).toBe(
    "Took back 2 keys. 1 key had a conflict, and gets only the value that was shown.",
  );
});
