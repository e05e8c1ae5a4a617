/** `pnpm bench tables`: follows rows through an encrypted team, beside other libraries. */
import { join } from "node:path";
import { parseArgs } from "node:util";
import { installLibraries } from "./peers/libraries.ts";
import { withScratch } from "./scratch.ts";
import type { Figures } from "./tables/figures.ts";
import { lattice } from "./tables/lattice.ts";
import { loro, sqlite, tinybase } from "./tables/others.ts";
import { inPage } from "./tables/page.ts";
import { EDIT_COUNT, textBytes } from "./tables/text.ts";
import { jsonBytes } from "./tables/tickets.ts";

type Contestant = (count: number, directory: string, options: { hasPage: boolean }) => Promise<Figures>;

const CONTESTANTS: Readonly<Record<string, Contestant>> = {
  lattice,
  sqlite,
  tinybase,
  loro,
  async dexie(count, directory, { hasPage }) {
    installLibraries(join(import.meta.dirname, "app"));
    return hasPage ? await inPage("dexie-tables", directory, { count, invite: "" }) : {};
  },
};

export async function benchTables(args: readonly string[]): Promise<void> {
  try {
    const { values } = parseArgs({
      args: [...args],
      options: {
        of: { type: "string", default: [...Object.keys(CONTESTANTS), "text"].join() },
        count: { type: "string", default: "10000,100000" },
        "no-page": { type: "boolean", default: false },
        trace: { type: "string" },
      },
    });
    const names = values.of.split(",").filter((name) => name !== "text");
    const unknown = names.find((name) => !Object.hasOwn(CONTESTANTS, name));
    if (unknown !== undefined) throw new Error(`no library named "${unknown}"; see pnpm bench --help`);
    if (!/^[1-9]\d*(,[1-9]\d*)*$/.test(values.count))
      throw new Error("--count needs numbers, such as 10000,100000");
    for (const count of names.length === 0 ? [] : values.count.split(",").map(Number)) {
      const all = new Map<string, Figures>();
      for (const name of names)
        all.set(
          name,
          await withScratch((directory) =>
            CONTESTANTS[name]!(count, directory, { hasPage: !values["no-page"] }),
          ),
        );
      printTable(all, count);
    }
    if (!values.of.split(",").includes("text")) return;
    const [own, yjs] = await withScratch((directory) => textBytes(directory, values.trace));
    console.log(
      `a text after ${EDIT_COUNT.toLocaleString("en")} edits: ${own} bytes, ${(own / yjs).toFixed(1)} × those of Yjs; goal: 2 ×`,
    );
  } catch (error) {
    console.error(`error: ${(error as Error).message}`);
    process.exitCode = 2;
  }
}

function printTable(all: ReadonlyMap<string, Figures>, count: number): void {
  const json = jsonBytes(count);
  const ms = (value: number): string => `${value.toFixed(value < 10 ? 1 : 0)} ms`;
  const size = (bytes: number): string => `${(bytes / json).toFixed(2)} ×`;
  const print = (title: string, cells: readonly string[], goal: string): void =>
    console.log(`${title.padEnd(46)}${cells.map((cell) => cell.padStart(11)).join("")}   ${goal}`);
  const row = (title: string, name: keyof Figures, [text, goal]: [(value: number) => string, string]): void =>
    print(
      title,
      Array.from(all.values(), ({ [name]: value }) => (value === undefined ? "-" : text(value))),
      goal,
    );
  print(
    `${count.toLocaleString("en")} rows of ${Math.round(json / count)} bytes of JSON`,
    [...all.keys()],
    "goal",
  );
  row("disk, in sizes of the JSON", "diskBytes", [size, "5 ×"]);
  row("a browser's storage", "pageBytes", [size, "5 ×"]);
  row("a newcomer's download", "downloadBytes", [size, "0.5 ×"]);
  row("import", "importMs", [ms, "1.5 × SQLite"]);
  row("join in Node, or load the saved form", "joinMs", [ms, "1 × SQLite's import"]);
  row("  its peak memory", "joinMemoryBytes", [(bytes) => `${(bytes / 1e6).toFixed(0)} MB`, "300 MB"]);
  row("join in Chromium, or insert there", "pageJoinMs", [ms, "3 × that in Node"]);
  row("a search without an index", "searchMs", [ms, "10 × SQLite"]);
}
