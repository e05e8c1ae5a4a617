/** The cost of a snapshot's rows in Node, without what every join costs. */
import { member } from "../member.ts";
import { inTurns } from "../meters.ts";
import { counted, printMicroseconds, printTime } from "../print.ts";
import type { Stage } from "../stage.ts";

export async function snapshot(stage: Stage): Promise<void> {
  const few = stage.scaled(200);
  const many = stage.scaled(20_000);
  const [small, large] = await inTurns(stage.options.roundCount, [few, many], async (count) =>
    member.join({ ...(await stage.snapshot(count)), folder: stage.newFolder() }),
  );
  const peer = ["SQLite's import", (await stage.sqlite(many)).importMs / many] as const;
  printTime(`Node joins a snapshot of ${counted(many)} rows`, large.ms, { peer: [`${few} rows`, small.ms] });
  printMicroseconds("  each further row", (large.ms - small.ms) / (many - few), { peer, goal: "3 ×" });
  printMicroseconds("  the same until idle", (large.untilIdleMs - small.untilIdleMs) / (many - few), {
    peer,
  });
}
