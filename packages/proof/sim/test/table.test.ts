import { existsSync } from "node:fs";
import { OPERATIONS as NODE_OPERATIONS } from "@lattice/api/internal";
import { defineApp } from "@lattice/app";
import { describe, expect, it } from "vitest";
import { EXCEPTIONS } from "../src/laws/exceptions.ts";
import { allCells, cellsWith, coveringCells, pairsOf } from "../src/table/choose-cells.ts";
import { OPERATIONS } from "../src/table/operations/all-operations.ts";
import { simulateCell } from "../src/table/simulate-cell.ts";
import { KNOWN_FAULT } from "../src/trace.ts";

describe("the table of situations", () => {
  it("has an operation for each call about people and accounts", () => {
    const { account } = defineApp({ tables: {}, account: {} });
    const calls = [...Object.keys(NODE_OPERATIONS), ...Object.keys(account).map((name) => `account.${name}`)];

    const tried = Object.values(OPERATIONS).flatMap((operation) => operation.calls);

    expect(new Set(tried), "add the call to src/table/operations").toEqual(new Set(calls));
  });

  it("chooses cells in which each two values meet", () => {
    expect(new Set(coveringCells().flatMap(pairsOf))).toEqual(new Set(allCells().flatMap(pairsOf)));
  });

  it("lists the values if a name fits no cell", () => {
    expect(() => cellsWith("signOut,command")).toThrow(/no cell has "signOut,command".*\n.*signOut/);
  });

  it("gives the same result for a cell every time", async () => {
    const [cell] = cellsWith("signOut,writer,only,up,passkey,app");
    const first = await simulateCell(cell!);

    expect(first.violation).toBeUndefined();
    expect(first.counts.get("recoveries")).toBeGreaterThan(0);
    expect((await simulateCell(cell!)).traceHash).toBe(first.traceHash);
  });
});

describe.each(Object.entries(EXCEPTIONS))("the exception for %s", (name, { example, docs }) => {
  it("is still needed", async () => {
    const { violation, counts } = await simulateCell(cellsWith(example)[0]!);

    expect(violation).toBeUndefined();
    expect([...counts.keys()], "if the fault is fixed, remove its exception").toContain(KNOWN_FAULT + name);
    if (docs !== undefined) expect(existsSync(new URL(`../../../../${docs}`, import.meta.url))).toBe(true);
  });
});
