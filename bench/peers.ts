/** `pnpm bench peers`: compares bulk writes and the first sync with libraries that do a similar job. */
import { parseArgs } from "node:util";
import { FLUSH_EVERY_COUNT } from "./peers/bulk-write.ts";
import { contestants } from "./peers/contestants.ts";
import { VALUE_BYTES } from "./peers/entries.ts";
import { installLibraries } from "./peers/libraries.ts";
import { runTurn, type Figures } from "./peers/turn.ts";
import { median, rate } from "./report.ts";

interface Options {
  readonly names: readonly string[];
  readonly count: number;
  readonly limitMs: number;
  readonly rounds: number;
  readonly styles: readonly (typeof STYLES)[number][];
}

const STYLES = [
  { title: "single writes, 64 in flight", entriesPerWrite: 1, writesInFlight: 64 },
  { title: "batches of 100, one at a time", entriesPerWrite: 100, writesInFlight: 1 },
] as const;

export async function benchPeers(args: readonly string[]): Promise<void> {
  try {
    const options = readOptions(args);
    if (options.names.some((name) => !name.startsWith("lattice"))) installLibraries();
    for (const style of options.styles) await compare(style, options);
    printNotes(options);
  } catch (error) {
    console.error(`error: ${(error as Error).message}`);
    process.exitCode = 2;
  }
}

async function compare(
  style: (typeof STYLES)[number],
  { names, count, limitMs, rounds }: Options,
): Promise<void> {
  console.log();
  printRow(style.title, ["entries", "bulk write", "first sync"]);
  const turns = new Map<string, Figures[]>(names.map((name) => [name, []]));
  for (let round = 1; round <= rounds; round++) {
    for (const [name, figures] of turns) {
      try {
        figures.push(await runTurn(name, { ...style, count, limitMs }));
        if (round === rounds) printRow(`  ${name}`, medians(figures));
      } catch (error) {
        printRow(`  ${name}`, [`failed: ${(error as Error).message}`]);
        turns.delete(name);
        process.exitCode = 1;
      }
    }
  }
}

function medians(turns: readonly Figures[]): string[] {
  const of = (figure: keyof Figures): number => median(turns.map((turn) => turn[figure]));
  return [of("count").toLocaleString("en"), rate(of("writtenPerSecond")), rate(of("syncedPerSecond"))];
}

function printRow(title: string, cells: readonly string[]): void {
  console.log(title.padEnd(30) + cells.map((cell) => cell.padStart(13)).join(""));
}

function printNotes({ names, limitMs }: Options): void {
  console.log(`
Rates are entries per second, with ${VALUE_BYTES}-byte values. Writing stops early after ${limitMs / 1000} s.
They include saving: a library that saves in the background catches up every ${FLUSH_EVERY_COUNT} entries.
After each sync, the receiver's files are opened again and every value is checked.

durability`);
  for (const name of names) console.log(`  ${name.padEnd(18)}${contestants.get(name)!.durability}`);
}

function readOptions(args: readonly string[]): Options {
  const all = [...contestants.keys()];
  const { values } = parseArgs({
    args: [...args],
    options: {
      of: { type: "string", default: all.join(",") },
      count: { type: "string", default: "50000" },
      seconds: { type: "string", default: "3" },
      rounds: { type: "string", default: "1" },
      batches: { type: "boolean" },
    },
  });
  const names = values.of.split(",");
  const unknown = names.find((name) => !contestants.has(name));
  if (unknown !== undefined) throw new Error(`no library named "${unknown}"; use ${all.join(", ")}`);
  const number = (name: "count" | "seconds" | "rounds", max: number): number => {
    if (/^[1-9]\d*$/.test(values[name]) && Number(values[name]) <= max) return Number(values[name]);
    throw new Error(`invalid --${name} "${values[name]}": use a whole number from 1 to ${max}`);
  };
  return {
    names,
    count: number("count", 1_000_000),
    limitMs: number("seconds", 3600) * 1000,
    rounds: number("rounds", 99),
    styles: STYLES.slice(values.batches === true ? 1 : 0),
  };
}
