/** Runs plans on all cores until one breaks a rule, the time is up or no plans are left. */
import { once } from "node:events";
import { availableParallelism } from "node:os";
import { Worker } from "node:worker_threads";
import { MINUTE_MS } from "@lattice/model/internal/time-units";

export interface SeedAnswer {
  readonly seed: string;
  readonly check: string | undefined;
}

export interface SearchOptions<P, R extends SeedAnswer> {
  readonly worker: { readonly module: URL; readonly data?: string };
  /** Made one by one, when a worker is free. */
  readonly plans: Iterable<P>;
  /** No plan starts after this time. */
  readonly seconds?: number;
  readonly jobs?: number | undefined;
  /** Whether to stop when a plan breaks a rule. */
  readonly stopsAtFailure: boolean;
  /** A plan that takes longer in real time counts as stuck. Default: 15 minutes. */
  readonly planTimeoutMs?: number;
  readonly onResult: (result: R) => void;
  /** Called when a plan has crashed its worker or is stuck. Both count as failures. */
  readonly onCrash: (plan: P, message: string) => void;
}

const PLAN_TIMEOUT_MS = 15 * MINUTE_MS;
/** Most of a simulated world then dies before it is copied. */
const YOUNG_GENERATION_MB = 384;

export async function search<P, R extends SeedAnswer>(options: SearchOptions<P, R>): Promise<void> {
  const { seconds = Infinity, jobs = availableParallelism(), planTimeoutMs = PLAN_TIMEOUT_MS } = options;
  const plans = options.plans[Symbol.iterator]();
  const start = performance.now();
  let isOver = false;
  const next = (): P | undefined => {
    if (isOver || (performance.now() - start) / 1000 > seconds) return undefined;
    const plan = plans.next();
    return plan.done === true ? undefined : plan.value;
  };
  const work = async (): Promise<void> => {
    let worker: Worker | undefined;
    for (let plan = next(); plan !== undefined; plan = next()) {
      worker ??= new Worker(options.worker.module, {
        workerData: options.worker.data,
        resourceLimits: { maxYoungGenerationSizeMb: YOUNG_GENERATION_MB },
      });
      const answer = await ask<R>(worker, plan, planTimeoutMs);
      const hasCrashed = typeof answer === "string";
      if (options.stopsAtFailure && (hasCrashed || answer.check !== undefined)) isOver = true;
      if (hasCrashed) {
        options.onCrash(plan, answer);
        await worker.terminate();
        worker = undefined;
      } else options.onResult(answer);
    }
    await worker?.terminate();
  };
  await Promise.all(Array.from({ length: jobs }, work));
}

/** Returns the worker's result, or the reason why there is none. */
async function ask<R extends SeedAnswer>(
  worker: Worker,
  plan: unknown,
  timeoutMs: number,
): Promise<R | string> {
  const signal = AbortSignal.timeout(timeoutMs);
  worker.postMessage(plan);
  try {
    return ((await once(worker, "message", { signal })) as [R])[0];
  } catch (error) {
    if (signal.aborted) return `stuck: no result after ${timeoutMs / 1000} s`;
    return `crash: ${String((error as Error)?.stack ?? error)}`;
  }
}
