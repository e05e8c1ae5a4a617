/** One turn of one library: a host writes, then a guest in another process fetches everything. */
import { fork, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { perSecond } from "../report.ts";
import { withScratch } from "../scratch.ts";
import type { Workload } from "./bulk-write.ts";
import type { Answer, Steps } from "./side.ts";

export interface Figures {
  readonly count: number;
  readonly writtenPerSecond: number;
  readonly syncedPerSecond: number;
  /** The guest's processor time for the sync. */
  readonly syncProcessorMs: number;
}

/** A turn counts as stuck after this many times the limit for writing. */
const PATIENCE = 60;

export function runTurn(name: string, workload: Workload): Promise<Figures> {
  return withScratch(async (directory) => {
    const start = (side: string): ChildProcess =>
      fork(new URL("./side.ts", import.meta.url), [name, join(directory, side)], {
        execArgv: ["--no-warnings"],
        // Some libraries would take a proxy or a callback URL from the environment.
        env: {},
        timeout: workload.limitMs * PATIENCE,
      });
    const host = start("host");
    const guest = start("guest");
    try {
      await ask(guest, "openGuest");
      const { offer, writeMs } = await ask(host, "writeAndServe", workload);
      const { syncMs, processorMs } = await ask(guest, "fetch", offer);
      // The host goes first, so that nothing can arrive after the measurement.
      await kill(host);
      await ask(guest, "closeGuest");
      await ask(guest, "check", offer);
      const { count } = offer;
      return {
        count,
        writtenPerSecond: perSecond(count, writeMs),
        syncedPerSecond: perSecond(count, syncMs),
        syncProcessorMs: processorMs,
      };
    } finally {
      await Promise.all([kill(host), kill(guest)]);
    }
  });
}

function ask<Step extends keyof Steps>(
  side: ChildProcess,
  step: Step,
  ...args: Parameters<Steps[Step]>
): ReturnType<Steps[Step]> {
  return new Promise<unknown>((resolve, reject) => {
    side.once("exit", () => reject(new Error(`the step ${step} ${side.killed ? "timed out" : "crashed"}`)));
    side.once("error", reject);
    side.once("message", (answer: Answer) =>
      "error" in answer ? reject(new Error(answer.error)) : resolve(answer.result),
    );
    side.send([step, ...args]);
  }) as ReturnType<Steps[Step]>;
}

async function kill(side: ChildProcess): Promise<void> {
  if (side.kill("SIGKILL")) await once(side, "exit");
}
