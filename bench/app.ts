/** `pnpm bench app`: compares a list of issues in a page with TinyBase and Dexie. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { parseArgs } from "node:util";
import type { Heap } from "./app/meters.ts";
import { heapAfterReload, LETTER_PAUSE_MS, runTurn, type Figures } from "./app/turn.ts";
import { CHROMIUM } from "./chromium.ts";
import { installLibraries } from "./peers/libraries.ts";

const NAMES = ["lattice", "tinybase", "dexie"];
const FULL = { issueCount: 20_000, rounds: 7, letterCount: 100, oldCount: 1_000, oldWriteCount: 200_000 };
const QUICK = { issueCount: 2_000, rounds: 3, letterCount: 20, oldCount: 200, oldWriteCount: 4_000 };

type Sizes = typeof FULL;

export async function benchApp(args: readonly string[]): Promise<void> {
  try {
    const { names, sizes } = readOptions(args);
    if (!existsSync(CHROMIUM)) throw new Error(`there is no Chromium at ${CHROMIUM}: set LATTICE_CHROMIUM`);
    if (names.some((name) => name !== "lattice")) installLibraries(join(import.meta.dirname, "app"));
    const all = new Map<string, Figures>();
    for (const name of names) all.set(name, await runTurn(name, { ...sizes, writeCount: sizes.issueCount }));
    printTable(all, sizes);
    if (all.has("lattice")) await printHistory(sizes);
  } catch (error) {
    console.error(`error: ${(error as Error).message}`);
    process.exitCode = 2;
  }
}

function printTable(all: ReadonlyMap<string, Figures>, { issueCount, letterCount }: Sizes): void {
  const row = (title: string, cell: (figures: Figures) => string, goal: string): void =>
    printRow(title, [...all.values()].map(cell), goal);
  printRow(`${count(issueCount)} issues, a list of 50`, [...all.keys()], "goal");
  row("processor time to the first rows after a reload", (each) => ms(each.firstRowsMs), "1 × Dexie");
  row("the same, until they are current", (each) => ms(each.currentRowsMs), "0.5 × TinyBase");
  row("the same in a second tab", (each) => ms(each.secondTabMs), "1.5 × the first");
  row("longest task while it joins, or inserts all", (each) => ms(each.fillTaskMs), "50 ms");
  row("longest task after a reload", (each) => ms(each.reloadTaskMs), "50 ms");
  row("heap + array buffers", (each) => heapText(each.heap), "1 × TinyBase");
  row("keystrokes that show in the same frame", (each) => `${each.sameFrameCount} of ${letterCount}`, "all");
  row(
    `writes for ${letterCount} letters, ${LETTER_PAUSE_MS} ms apart`,
    (each) => String(each.writeCount),
    String(letterCount / 5),
  );
  row(
    "script before the first rows, gzipped",
    (each) => `${(each.scriptBytes / 1000).toFixed(0)} kB`,
    "70 kB",
  );
}

async function printHistory({ oldCount: issueCount, oldWriteCount }: Sizes): Promise<void> {
  for (const writeCount of [issueCount, oldWriteCount])
    printRow(
      `heap with ${count(issueCount)} issues after ${count(writeCount)} writes`,
      [heapText(await heapAfterReload("lattice", { issueCount, writeCount }))],
      writeCount === issueCount ? "" : "1.5 × the line above",
    );
}

function printRow(title: string, cells: readonly string[], goal: string): void {
  const columns = NAMES.map((_, at) => (cells[at] ?? "").padStart(17));
  console.log(`${title.padEnd(48)}${columns.join("")}   ${goal}`.trimEnd());
}

function heapText({ objectBytes, bufferBytes }: Heap): string {
  return `${(objectBytes / 1e6).toFixed(1)} + ${(bufferBytes / 1e6).toFixed(1)} MB`;
}

function ms(value: number): string {
  return `${value.toFixed(0)} ms`;
}

function count(value: number): string {
  return value.toLocaleString("en");
}

function readOptions(args: readonly string[]): { names: string[]; sizes: Sizes } {
  const { values } = parseArgs({
    args: [...args],
    options: { of: { type: "string", default: NAMES.join(",") }, quick: { type: "boolean" } },
  });
  const names = values.of.split(",");
  const unknown = names.find((name) => !NAMES.includes(name));
  if (unknown !== undefined) throw new Error(`no library named "${unknown}"; use ${NAMES.join(", ")}`);
  return { names, sizes: values.quick === true ? QUICK : FULL };
}
