/** Follows a table from its import through a checkpoint to a newcomer, beside SQLite. */
import { member } from "../member.ts";
import { counted, printSize, printTime } from "../print.ts";
import type { Stage } from "../stage.ts";
import { jsonBytes } from "../tickets.ts";

type Goals = Partial<Record<"import" | "checkpoint" | "memory" | "search", string>>;

export async function rows(stage: Stage, count: number, goals: Goals): Promise<void> {
  const team = await stage.snapshot(count);
  const sqlite = await stage.sqlite(count);
  const { imported, checkpoint } = team;
  const json = { peer: ["the JSON", jsonBytes(count)] } as const;
  printTime(`import ${counted(count)} rows`, imported.ms, {
    peer: ["SQLite", sqlite.importMs],
    goal: goals.import,
  });
  printTime("  until idle", imported.untilIdleMs);
  printSize("  disk", team.diskBytes, json);
  printSize("  SQLite's disk", sqlite.diskBytes, json);
  printTime("write a checkpoint", checkpoint.ms, {
    peer: ["the import", imported.ms],
    goal: goals.checkpoint,
  });
  printTime("  until idle", checkpoint.untilIdleMs);

  const newcomer = { ...team, folder: stage.newFolder() };
  const joined = await member.join(newcomer);
  printTime("Node joins the snapshot", joined.ms, { peer: ["SQLite's import", sqlite.importMs] });
  printTime("  until idle", joined.untilIdleMs);
  printSize("  peak memory", joined.memoryBytes, { goal: goals.memory });
  printSize("  download", joined.downloadBytes, json);
  printSize("  disk", joined.diskBytes, json);

  for (const [name, copy] of Object.entries({ founder: team, newcomer })) {
    const own = await member.startAndSearch(copy);
    printTime(`the ${name} starts again`, own.openMs);
    printTime("  the first query", own.firstQueryMs, { peer: ["SQLite", sqlite.firstQueryMs] });
    printTime("  the first search", own.firstSearchMs, { peer: ["SQLite", sqlite.firstSearchMs] });
    printTime("  a further search", own.searchMs, { peer: ["SQLite", sqlite.searchMs], goal: goals.search });
    printTime("  one with matches", own.matchingSearchMs, { peer: ["SQLite", sqlite.matchingSearchMs] });
  }

  if (!stage.options.hasPage) return;
  await using tab = await stage.tab("lattice");
  const page = await tab.fill(team);
  printTime("a page joins the snapshot", page.ms, { peer: ["Node", joined.ms] });
  printTime("  until idle", page.untilIdleMs);
  printSize("  its storage", page.storageBytes, json);
}
