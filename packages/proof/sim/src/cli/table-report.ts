/** Groups the broken laws of the table's cells by law, operation and cause, and names the calls that no cell makes. */
import { nameOf } from "../table/cell.ts";
import { coveringCells } from "../table/choose-cells.ts";
import { CALLED, missingCalls } from "../table/product-calls.ts";
import type { CellOutcome } from "../table/simulate-cell.ts";
import type { Totals } from "./totals.ts";

export function tableReport(totals: Totals<CellOutcome>): string[] {
  const breaches = totals.seeds.flatMap(({ cell, broken }) => broken.map((heading) => ({ heading, cell })));
  const groups = [...Map.groupBy(breaches, ({ heading }) => heading)].map(
    ([heading, group]) => `${heading}  (${group.length} times, as in --cell ${group[0]!.cell})`,
  );
  const completed = totals.count("cells completed");
  return [
    `${completed} cells have run to their end, with ${totals.count("recoveries")} recoveries`,
    ...groups.toSorted(),
  ];
}

/** Only a search that has run all of CI's cells must have made every call. */
export function tableOmissions(totals: Totals<CellOutcome>): string[] {
  const ran = new Set(totals.seeds.map(({ cell }) => cell));
  if (!coveringCells().every((cell) => ran.has(nameOf(cell)))) return [];
  return missingCalls(totals.named(CALLED).map(([call]) => call)).map(
    (call) => `no cell calls ${call}: make that call in an operation, or exempt it in product-calls.ts`,
  );
}
