/** Groups the broken laws of the table's cells by law, operation and cause. */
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
