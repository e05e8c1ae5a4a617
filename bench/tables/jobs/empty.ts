/** A program joins a team without rows, so most of its time goes into loading and compiling code. */
import { PREVIOUS_RELEASE } from "../../../test/harness/releases/previous-release.ts";
import { grow } from "../grow.ts";
import { inTurns } from "../meters.ts";
import { printTime } from "../print.ts";
import { installProgram } from "../program.ts";
import type { Stage } from "../stage.ts";

export async function empty(stage: Stage): Promise<void> {
  const programs = [
    await installProgram(stage.newFolder(), { isPrevious: true }),
    await installProgram(stage.newFolder()),
  ] as const;
  const [old, own] = await inTurns(stage.options.roundCount, programs, async (run) => {
    const { invite } = await grow(stage, 0);
    const { current } = await run(invite, stage.newFolder());
    return { ms: current.ms };
  });
  const peer = [`release ${PREVIOUS_RELEASE.version}`, old.ms] as const;
  printTime("a program starts, and joins an empty team", own.ms, { peer });
}
