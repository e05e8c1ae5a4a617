import { expect, it, vi } from "vitest";
import { PageMarks } from "../../src/news/page-marks.ts";
import { fakePage } from "./fake-page.ts";

const place = { deviceKey: "aa", scope: "bb" };
const at = (clock: bigint) => new Map([["0102030405060708", clock]]);

it("tells a tab of the marks of another in its scope", () => {
  const events = new EventTarget();
  const entries = fakePage(events);
  const onChange = vi.fn<() => void>();
  new PageMarks(place).watch({ onChange, onHide: () => undefined }, new AbortController().signal);
  new PageMarks(place).raise('"a:b"', at(1n));
  new PageMarks({ ...place, scope: "bbc" }).raise("", at(2n));
  for (const [key, newValue] of Object.entries(entries))
    events.dispatchEvent(Object.assign(new Event("storage"), { key, newValue }));
  expect(onChange.mock.calls).toEqual([['"a:b"', at(1n)]]);
});

it("keeps a mark that has grown while it was written", () => {
  fakePage();
  const page = new PageMarks(place);
  for (const group of ["", "1"]) page.raise(group, at(1n));
  const written = page.read();
  page.raise("1", at(2n));
  page.forget(written);
  expect(page.read()).toEqual(new Map([["1", at(2n)]]));
});
