/** Imports rows in each way that Lattice offers, in turns with SQLite. */
import { match } from "node:assert";
import { execFileSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { LATTICE } from "../../../test/harness/daemons/daemon.ts";
import { member } from "../member.ts";
import { childrenMs, inTurns } from "../meters.ts";
import { counted, printTime } from "../print.ts";
import { sqlite } from "../sqlite.ts";
import type { Stage } from "../stage.ts";
import { makeTickets } from "../tickets.ts";

type Way = "sqlite" | "insertMany" | "insert" | "command";

export async function imports(stage: Stage): Promise<void> {
  const measure = <const Ways extends readonly Way[]>(count: number, ways: Ways) =>
    inTurns(stage.options.roundCount, ways, async (way) => ({ ms: await importMs(stage, way, count) }));

  const few = stage.scaled(20_000);
  const [base, many, single, command] = await measure(few, ["sqlite", "insertMany", "insert", "command"]);
  const peer = ["SQLite", base.ms] as const;
  printTime(`import ${counted(few)} rows`, many.ms, { peer, goal: "5 ×" });
  printTime("  with insert, in transactions", single.ms, { peer });
  printTime("  from CSV with the command, which starts a node", command.ms, { peer });

  const more = stage.scaled(100_000);
  const [largeBase, large] = await measure(more, ["sqlite", "insertMany"]);
  printTime(`import ${counted(more)} rows`, large.ms, { peer: ["SQLite", largeBase.ms], goal: "1.5 ×" });
}

async function importMs(stage: Stage, way: Way, count: number): Promise<number> {
  const folder = stage.newFolder();
  if (way === "sqlite") return (await sqlite.measure({ folder, count })).importMs;
  if (way === "command") return await commandMs(folder, count);
  return await member.fill({ folder, count, token: await stage.token(), call: way });
}

/** This team has no keeper, and is not encrypted. */
async function commandMs(folder: string, count: number): Promise<number> {
  const tickets = [...makeTickets(count)];
  // No value has a comma or a quote.
  const lines = [Object.keys(tickets[0]!), ...tickets.map((each) => Object.values(each))].map(String);
  const file = join(folder, "tickets.csv");
  mkdirSync(folder);
  writeFileSync(file, `${lines.join("\n")}\n`);

  const env = { ...process.env, LATTICE_DATA: join(folder, "data") };
  const run = (...words: string[]): string =>
    execFileSync(process.execPath, [LATTICE, "--embedded", ...words], {
      env,
      encoding: "utf8",
      stdio: "pipe",
    });
  run("store", "create", "desk", "--root", "--type", "rows");
  return await childrenMs(() => match(run("store", "import", file, "--new"), /^imported /m));
}
