/** Maps seeds to cells. The first seeds are the cells that CI runs, and each later one draws from the whole table. */
import { Prng } from "../prng.ts";
import type { Cell } from "./cell.ts";
import { allCells, cellsWith, coveringCells } from "./choose-cells.ts";

/** A cell's name decides everything that happens in it, so the seed is only a label. There is nothing to shorten. */
export interface TablePlan {
  readonly seed: string;
  readonly cell: Cell;
  readonly actions: readonly never[];
  readonly untilMs: number;
}

let covering: readonly Cell[] | undefined;
const shuffledByValues = new Map<string, readonly Cell[]>();

/** With `values`, the seeds go through the cells that have them. */
export function makeTablePlan(seed: string, values?: string): TablePlan {
  const number = BigInt(`0x${seed}`);
  const cell = values === undefined ? cellOf(number) : cellAmong(values, number);
  return { seed, cell, actions: [], untilMs: 0 };
}

function cellOf(seed: bigint): Cell {
  covering ??= coveringCells();
  return covering[Number(seed) - 1] ?? new Prng(seed).pick(allCells());
}

function cellAmong(values: string, seed: bigint): Cell {
  const cells = shuffledByValues.get(values) ?? new Prng(0n).shuffled(cellsWith(values));
  shuffledByValues.set(values, cells);
  return cells[Number(seed % BigInt(cells.length))]!;
}
