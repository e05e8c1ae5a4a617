/** A team that has grown by single writes of three people. All are within the window, so a newcomer replays them. */
import { installLibraries } from "../../peers/libraries.ts";
import { runTurn } from "../../peers/turn.ts";
import { grow, WRITES_PER_ROW } from "../grow.ts";
import { member } from "../member.ts";
import { counted, printSize, printTime } from "../print.ts";
import type { Stage } from "../stage.ts";
import { jsonBytes } from "../tickets.ts";

export async function grown(stage: Stage): Promise<void> {
  const count = stage.scaled(2_500);
  const team = await grow(stage, count);
  const writes = `${counted(count * WRITES_PER_ROW)} single writes`;
  const json = { peer: ["the JSON", jsonBytes(count)] } as const;
  const joined = await member.join({ ...team, folder: stage.newFolder() });
  const peer = ["Hypercore", await hypercoreMs(count * WRITES_PER_ROW)] as const;
  printTime(`Node joins ${writes}, ${counted(count)} rows`, joined.ms, { peer, goal: "0.8 ×" });
  printTime("  until idle", joined.untilIdleMs);
  printSize("  peak memory", joined.memoryBytes);
  printSize("  download", joined.downloadBytes, json);
  if (!stage.options.hasPage) return;
  await using tab = await stage.tab("lattice");
  const page = await tab.fill(team);
  printTime(`a page joins ${writes}`, page.ms, { peer: ["Node", joined.ms], goal: "1.4 ×" });
  printTime("  until idle", page.untilIdleMs, { peer: ["Node", joined.untilIdleMs] });
  printSize("  its storage", page.storageBytes, json);
}

/** It fetches as many blocks of one author, and builds no state from them. */
async function hypercoreMs(count: number): Promise<number> {
  installLibraries();
  const figures = await runTurn("hypercore", {
    count,
    entriesPerWrite: 100,
    writesInFlight: 1,
    limitMs: 60_000,
  });
  return figures.syncProcessorMs;
}
