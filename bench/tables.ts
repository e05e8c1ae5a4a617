/** `pnpm bench tables`: follows rows through encrypted teams with a keeper, beside other libraries. */
import { parseArgs } from "node:util";
import { withScratch } from "./scratch.ts";
import { empty } from "./tables/jobs/empty.ts";
import { grown } from "./tables/jobs/grown.ts";
import { imports } from "./tables/jobs/imports.ts";
import { lists } from "./tables/jobs/lists.ts";
import { live } from "./tables/jobs/live.ts";
import { lone } from "./tables/jobs/lone.ts";
import { native } from "./tables/jobs/native.ts";
import { newcomer } from "./tables/jobs/newcomer.ts";
import { others } from "./tables/jobs/others.ts";
import { page } from "./tables/jobs/page.ts";
import { rows } from "./tables/jobs/rows.ts";
import { snapshot } from "./tables/jobs/snapshot.ts";
import { start } from "./tables/jobs/start.ts";
import { teams } from "./tables/jobs/teams.ts";
import { text } from "./tables/jobs/text.ts";
import { totals } from "./tables/jobs/totals.ts";
import { unread } from "./tables/jobs/unread.ts";
import { uploads } from "./tables/jobs/uploads.ts";
import { Stage } from "./tables/stage.ts";

const JOBS: Readonly<Record<string, (stage: Stage) => Promise<void>>> = {
  small: (stage) => rows(stage, stage.scaled(10_000), { import: "25 ×", search: "1.5 ×" }),
  large: (stage) => rows(stage, stage.scaled(100_000), { checkpoint: "0.33 ×", memory: "250 MB" }),
  imports,
  start,
  lists,
  snapshot,
  page,
  grown,
  empty,
  newcomer,
  live,
  lone,
  totals,
  unread,
  teams,
  uploads,
  swift: (stage) => native(stage, "Swift"),
  kotlin: (stage) => native(stage, "Kotlin"),
  text,
  others,
};

export async function benchTables(args: readonly string[]): Promise<void> {
  try {
    const { values } = parseArgs({
      args: [...args],
      options: {
        only: { type: "string" },
        scale: { type: "string", default: "1" },
        rounds: { type: "string", default: "3" },
        "no-page": { type: "boolean", default: false },
        trace: { type: "string" },
      },
    });
    const names = values.only?.split(",") ?? Object.keys(JOBS).filter((name) => name !== "others");
    const unknown = names.find((name) => !Object.hasOwn(JOBS, name));
    if (unknown !== undefined) throw new Error(`no job named "${unknown}"; see pnpm bench --help`);
    const scale = Number(values.scale);
    const roundCount = Number(values.rounds);
    if (!Number.isFinite(scale) || scale <= 0)
      throw new Error("--scale needs a positive number, such as 0.1");
    if (!Number.isInteger(roundCount) || roundCount < 1) throw new Error("--rounds needs a count, such as 5");
    console.log("Times are processor time, without that of the keeper.");
    await withScratch(async (directory) => {
      await using stage = new Stage({
        directory,
        scale,
        roundCount,
        hasPage: !values["no-page"],
        trace: values.trace,
      });
      for (const name of names) {
        console.log(`\n${name}`);
        await JOBS[name]!(stage).catch(fail);
      }
    });
  } catch (error) {
    fail(error);
  }
  // A job that has failed may have left members running.
  if (process.exitCode !== undefined) process.exit();
}

function fail(error: unknown): void {
  console.error(`error: ${(error as Error).message}`);
  process.exitCode = 2;
}
