import { existsSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { tableOmissions } from "../src/cli/table-report.ts";
import { Totals } from "../src/cli/totals.ts";
import { EXCEPTIONS } from "../src/laws/exceptions.ts";
import { nameOf, type Cell } from "../src/table/cell.ts";
import { allCells, cellsWith, coveringCells, pairsOf } from "../src/table/choose-cells.ts";
import { CALLED } from "../src/table/product-calls.ts";
import { simulateCell, type CellOutcome } from "../src/table/simulate-cell.ts";
import { KNOWN_FAULT } from "../src/trace.ts";

describe("the table of situations", () => {
  it("counts the calls that an operation makes, and not those around it", async () => {
    const { counts } = await simulateCell(cellsWith("newPhrase,writer,only,up,right,app")[0]!);
    const made = [...counts.keys()].filter((name) => name.startsWith(CALLED));

    expect(made).toEqual(expect.arrayContaining([`${CALLED}account.newPhrase`, `${CALLED}renewAccount`]));
    expect(made).not.toContain(`${CALLED}createTeam`);
    expect(made).not.toContain(`${CALLED}recoverAccount`);
  });

  it("fails a search of CI's cells for each call that none has made, unless it is exempt", () => {
    const totals = new Totals<CellOutcome>();
    const counts = new Map([[`${CALLED}handOver`, 1]]);
    const add = (cell: Cell) => totals.add({ cell: nameOf(cell), counts } as unknown as CellOutcome);
    const [first, ...others] = coveringCells();
    for (const cell of others) add(cell);
    expect(tableOmissions(totals)).toEqual([]);

    add(first!);
    const omissions = tableOmissions(totals).join("\n");
    expect(omissions).toContain("no cell calls uninvite:");
    expect(omissions).toContain("no cell calls account.signOut:");
    expect(omissions).not.toMatch(/handOver|canUsePasskeys/);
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
    expect([...counts.keys()], "if the limit is gone, remove its exception").toContain(KNOWN_FAULT + name);
    expect(existsSync(new URL(`../../../../${docs}`, import.meta.url))).toBe(true);
  });
});
