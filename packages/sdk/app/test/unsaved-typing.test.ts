import { LatticeError, toHex } from "@lattice/model";
import { rowsV1 } from "@lattice/rows/client";
import { expect, it, onTestFinished, vi } from "vitest";
import { keepUnsavedTyping } from "../src/writing/unsaved-typing.ts";

const IN_DOUBT = new LatticeError("unavailable", "the leader has changed", {
  details: { outcome: "unknown" },
});

/** Opens a page on whose site an earlier one has left changes of the rows `left`. Its first writes fail with `errors`. */
async function openPage({ left = [] as string[], errors = [] as LatticeError[] }) {
  const changes = left.map((id) => toHex(rowsV1.Change.toBinary(rowsV1.Change.create({ id }))));
  const entries: Record<string, string> = Object.create({
    getItem: (key: string) => entries[key] ?? null,
    setItem: (key: string, value: string) => (entries[key] = value),
    removeItem: (key: string) => delete entries[key],
  });
  if (left.length > 0) entries["lattice:unsaved:me:1"] = JSON.stringify({ changes });
  const window = new EventTarget();
  vi.stubGlobal("document", {});
  vi.stubGlobal("addEventListener", window.addEventListener.bind(window));
  vi.stubGlobal("localStorage", entries);
  const warn = vi.spyOn(console, "warn").mockReturnValue();
  onTestFinished(() => {
    vi.unstubAllGlobals();
    warn.mockRestore();
  });
  const written: (string | undefined)[] = [];
  await keepUnsavedTyping({
    owner: "me",
    client: {
      write: (request) => {
        const error = errors[written.push(request?.changes?.[0]?.id) - 1];
        return error === undefined ? Promise.resolve({ undo: [] }) : Promise.reject(error);
      },
      pushText: () => Promise.resolve({}),
    },
    unsaved: () => ({ changes: [rowsV1.Change.create({ id: "typed" })], texts: [] }),
    flush: () => Promise.resolve(),
    closed: new AbortController().signal,
  });
  return { window, written, warn, entryCount: () => Object.keys(entries).length };
}

it("writes the rest of what a page has left if one change is refused", async () => {
  const errors = [new LatticeError("not-found", "no such row")];
  const { written, warn, entryCount } = await openPage({ left: ["refused", "fine"], errors });
  expect(written).toEqual(["refused", "fine"]);
  expect([warn.mock.calls.length, entryCount()]).toEqual([1, 0]);
});

it("repeats a change whose outcome is unknown before it writes the next one", async () => {
  const { written, warn, entryCount } = await openPage({ left: ["first", "next"], errors: [IN_DOUBT] });
  expect(written).toEqual(["first", "first", "next"]);
  expect([warn.mock.calls.length, entryCount()]).toEqual([0, 0]);
});

it("leaves a change for the next start while its outcome stays unknown", async () => {
  const { written, entryCount } = await openPage({ left: ["a", "b"], errors: Array(9).fill(IN_DOUBT) });
  expect([new Set(written), entryCount()]).toEqual([new Set(["a"]), 1]);
});

it.each([
  { errors: [], left: 0 },
  { errors: [new LatticeError("closed", "the store is closed")], left: 1 },
])("a page that ends leaves $left entries if its writes fail with $errors", async ({ errors, left }) => {
  const { window, entryCount } = await openPage({ errors });
  window.dispatchEvent(new Event("pagehide"));
  expect(entryCount()).toBe(1);
  await new Promise(setImmediate);
  expect(entryCount()).toBe(left);
});
