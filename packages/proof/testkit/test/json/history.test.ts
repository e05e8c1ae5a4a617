import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { defineJsonStore, defineOrderedStore, type JsonStoreType } from "@lattice/store";
import fc from "fast-check";
import { beforeEach, expect, it, onTestFinished, vi } from "vitest";
import {
  upTo,
  firstSeats,
  secondSeats,
  versionedSeats,
  type Booking,
} from "../../../../../test/harness/stores/versioned-seats.ts";
import { describeStore } from "../../src/index.ts";
import { checkHistory } from "../../src/store/history/history-check.ts";
import type { HistoryFile } from "../../src/store/history/history-file.ts";
import { checkConvergence } from "../../src/store/order-checks.ts";

const [seats1, seats2, seats3] = versionedSeats();
const bookings = fc.record({ name: fc.constantFrom("ann", "ben"), count: fc.integer({ min: 1, max: 7 }) });

// The committed file also proves that a later testkit replays the records of this one.
describeStore(seats3, { ops: bookings, history: "seats.history.json", runs: 5 });

let path: string;

function check(type: JsonStoreType, { isCi = false } = {}): Promise<void> {
  for (const name of ["CI", "BUILD_NUMBER", "TF_BUILD"]) vi.stubEnv(name, "");
  if (isCi) vi.stubEnv("CI", "true");
  const quiet = vi.spyOn(console, "info").mockImplementation(() => {});
  return checkHistory({ type, ops: bookings.map(type.json.encode), history: path }).finally(() => {
    vi.unstubAllEnvs();
    quiet.mockRestore();
  });
}

const text = (): string => readFileSync(path, "utf8");
const file = (): HistoryFile => JSON.parse(text());

beforeEach(() => {
  const folder = mkdtempSync(join(tmpdir(), "history-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  path = join(folder, "seats.history.json");
});

it("records each version once, and keeps the records of earlier ones", async () => {
  await check(seats1);
  const first = file().versions[1];
  await check(seats2);
  expect(file().versions[1]).toEqual(first);
  const writes = file().versions[2]!.histories.flatMap((history) => history.writes);
  const withFive = writes.filter(({ op, role }) => (op as Booking).count === 5 && role !== "cut");
  expect(new Set(withFive.map(({ version, refused }) => `${version} ${refused}`))).toEqual(
    new Set(["1 undefined", "2 at most 4 seats"]),
  );
  const formatted = JSON.stringify(file());
  writeFileSync(path, formatted);
  await check(seats2);
  await check(seats2, { isCi: true });
  expect(text()).toBe(formatted);
});

it("writes nothing in CI, and fails if a record is missing", async () => {
  await expect(check(seats1, { isCi: true })).rejects.toThrow(
    "lacks version 1 of test:seats: run this test outside CI, and commit the file",
  );
  expect(existsSync(path)).toBe(false);
  await check(seats1);
  const before = text();
  await expect(check(seats2, { isCi: true })).rejects.toThrow("lacks version 2 of test:seats");
  expect(text()).toBe(before);
});

const lowered = { ...firstSeats, apply: upTo(4) };
const doubled: typeof firstSeats = {
  ...firstSeats,
  apply: (state, op) => {
    firstSeats.apply(state, op);
    state.set(op.name, 2 * op.count);
  },
};
const REFUSED = /write \d+ by \w+ was accepted, and is now refused \(at most 4 seats\): {"name"/;

it.each([
  ["a limit", () => defineOrderedStore(lowered), /at most 4 seats/],
  ["a limit and the schema", () => defineOrderedStore({ ...lowered, schema: 2 }), /at most 4 seats/],
  ["a limit and the layout", () => defineOrderedStore({ ...lowered, layout: 2 }), REFUSED],
  [
    "a limit inside previous",
    () => defineOrderedStore({ ...secondSeats, previous: defineOrderedStore(lowered) }),
    /at most 4 seats/,
  ],
  ["a value", () => defineOrderedStore(doubled), /read gave\n.*\nand now gives\n.*\nRestore the code/],
  ["a value and the layout", () => defineOrderedStore({ ...doubled, layout: 2 }), /read gave/],
  [
    "a read that loses old entries",
    () => defineOrderedStore({ ...secondSeats, previous: seats1, read: () => ({}) }),
    /read gave/,
  ],
])("fails after a change of %s, and leaves the file alone", async (_, changed, difference) => {
  await check(seats1);
  const before = text();
  await expect(check(changed())).rejects.toThrow(difference);
  expect(text()).toBe(before);
});

it("accepts a value with further fields, and another form once its record is deleted", async () => {
  await check(seats1);
  await check(
    defineOrderedStore({ ...firstSeats, read: (state) => ({ ...firstSeats.read(state), open: true }) }),
  );
  const listed = defineOrderedStore({ ...firstSeats, read: (state) => state.entries() });
  await expect(check(listed)).rejects.toThrow('delete "read" of version 1 from the file');
  const { histories, layout } = file().versions[1]!;
  writeFileSync(path, JSON.stringify({ ...file(), versions: { 1: { layout, histories } } }));
  await expect(check(listed, { isCi: true })).rejects.toThrow('lacks "read" of version 1');
  await check(listed);
  expect(file().versions[1]).toEqual({ layout, histories, read: expect.any(Array) });
});

it("refuses a file of a later version, of another type, or with damage", async () => {
  await check(seats2);
  await expect(check(seats1)).rejects.toThrow("has version 2 of test:seats, but this code is version 1");
  const other = defineOrderedStore({ ...firstSeats, type: "test:other" });
  await expect(check(other)).rejects.toThrow(
    "is the history of test:seats: give test:other a file of its own",
  );
  for (const damaged of ["<<<<<<< HEAD", "null", '{"type":"test:seats","versions":{"1":{}}}']) {
    writeFileSync(path, damaged);
    await expect(check(seats2)).rejects.toThrow("restore the committed file");
    expect(text()).toBe(damaged);
  }
});

it("finds two versions that converge alone, but not with each other", async () => {
  const scoreWith = (combine: (total: number, seats: number) => number): typeof firstSeats => ({
    ...firstSeats,
    apply: (state, { count }) => state.set("total", combine(state.get("total") ?? 1, count)),
  });
  const adding = defineJsonStore(scoreWith((total, seats) => total + seats));
  const multiplying = scoreWith((total, seats) => total * seats);
  const converges = (type: JsonStoreType) => {
    const ops = bookings.map(type.json.encode);
    return checkConvergence({ type, ops, seed: 1, runs: 30 });
  };
  await converges(adding);
  await expect(converges(defineJsonStore({ ...multiplying, previous: adding }))).rejects.toThrow(
    /different states[^]*in version 1[^]*in version 2|different states[^]*in version 2[^]*in version 1/,
  );
});
