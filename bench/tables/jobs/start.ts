/** A program starts and shows a live list of a large table, beside the same program with the previous release. */
import { PREVIOUS_RELEASE } from "../../../test/harness/releases/previous-release.ts";
import { inTurns } from "../meters.ts";
import { counted, printTime } from "../print.ts";
import { installProgram } from "../program.ts";
import { assertList } from "../queries.ts";
import type { Stage } from "../stage.ts";

export async function start(stage: Stage): Promise<void> {
  const programs = [
    await installProgram(stage.newFolder(), { isPrevious: true }),
    await installProgram(stage.newFolder()),
  ] as const;
  const { count, invite } = await stage.snapshot(stage.scaled(100_000));
  for (const run of programs) await run(invite);
  const [old, own] = await inTurns(stage.options.roundCount, programs, async (run) => {
    const { first, current, closedMs } = await run();
    // Nothing has changed since the last run, so even a preview has the right rows.
    for (const { ids } of [first, current]) assertList(ids, count);
    return { firstMs: first.ms, currentMs: current.ms, closedMs };
  });
  const name = `release ${PREVIOUS_RELEASE.version}`;
  printTime(`a program shows its first list of ${counted(count)} rows`, own.firstMs, {
    peer: [name, old.firstMs],
  });
  printTime("  that list is current", own.currentMs, { peer: [name, old.currentMs] });
  printTime("  until idle and closed", own.closedMs, { peer: [name, old.closedMs] });
}
