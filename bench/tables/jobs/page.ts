/** A page gets its rows and reloads, beside SQLite-wasm on OPFS and Dexie. */
import { inTurns } from "../meters.ts";
import { counted, printSize, printTime } from "../print.ts";
import type { Stage } from "../stage.ts";
import { jsonBytes } from "../tickets.ts";

export async function page(stage: Stage): Promise<void> {
  if (!stage.options.hasPage) return;
  const few = stage.scaled(200);
  const many = stage.scaled(20_000);
  const team = await stage.snapshot(many);
  await using own = await stage.tab("lattice");
  await using sqlite = await stage.tab("sqlite");
  await using dexie = await stage.tab("dexie");
  await using small = await stage.tab("lattice");

  const [joined, inSqlite, inDexie] = await inTurns(1, [own, sqlite, dexie], (tab) => tab.fill(team));
  const json = ["the JSON", jsonBytes(many)] as const;
  printTime(`a page joins a snapshot of ${counted(many)} rows`, joined.ms, {
    peer: ["SQLite-wasm's import", inSqlite.ms],
    goal: "1 ×",
  });
  printTime("  the same", joined.ms, { peer: ["Dexie's import", inDexie.ms] });
  printTime("  until idle", joined.untilIdleMs, { peer: ["SQLite-wasm", inSqlite.untilIdleMs] });
  printSize("  its storage", joined.storageBytes, { peer: json, goal: "1.5 ×" });
  printSize("  SQLite-wasm's storage", inSqlite.storageBytes, { peer: json });
  printSize("  Dexie's storage", inDexie.storageBytes, { peer: json });

  await small.fill(await stage.snapshot(few));
  // Chromium caches compiled code only after two loads, so those must not decide the median.
  const [reload, ofSqlite, ofDexie, ofSmall] = await inTurns(
    stage.options.roundCount + 2,
    [own, sqlite, dexie, small],
    (tab) => tab.reload(),
  );
  printTime("current rows after a reload", reload.ms, { peer: ["SQLite-wasm", ofSqlite.ms], goal: "2 ×" });
  printTime("  the same", reload.ms, { peer: ["Dexie", ofDexie.ms] });
  printTime("  the same", reload.ms, { peer: [`${few} rows`, ofSmall.ms] });
  printTime("  the worker's part", reload.workerMs, {
    peer: [`${few} rows`, ofSmall.workerMs],
    goal: "1.3 ×",
  });
}
