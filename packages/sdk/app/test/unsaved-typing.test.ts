import { LatticeError, toHex } from "@lattice/model";
import { rowsV1 } from "@lattice/rows/client";
import { expect, it, onTestFinished, vi } from "vitest";
import { keepUnsavedTyping } from "../src/writing/unsaved-typing.ts";

it("writes the rest of what a page has left if one change is refused", async () => {
  const key = "lattice:unsaved:me:1";
  const changes = ["refused", "fine"].map((id) =>
    toHex(rowsV1.Change.toBinary(rowsV1.Change.create({ id }))),
  );
  const removeItem = vi.fn<(key: string) => void>();
  vi.stubGlobal("document", {});
  vi.stubGlobal("addEventListener", () => undefined);
  vi.stubGlobal("localStorage", { [key]: "", getItem: () => JSON.stringify({ changes }), removeItem });
  const warn = vi.spyOn(console, "warn").mockReturnValue();
  onTestFinished(() => {
    vi.unstubAllGlobals();
    warn.mockRestore();
  });
  const written: (string | undefined)[] = [];
  await keepUnsavedTyping({
    owner: "me",
    client: {
      write: (request) =>
        written.push(request?.changes?.[0]?.id) === 1
          ? Promise.reject(new LatticeError("not-found", "no such row"))
          : Promise.resolve({ undo: [] }),
      pushText: () => Promise.resolve({}),
    },
    unsaved: () => ({ changes: [], texts: [] }),
    flush: () => Promise.resolve(),
    closed: new AbortController().signal,
  });
  expect(written).toEqual(["refused", "fine"]);
  expect([warn.mock.calls.length, removeItem.mock.calls]).toEqual([1, [[key]]]);
});
