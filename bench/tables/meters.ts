/** Processor time, memory and disk, as Linux counts them. */
import { readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { median } from "../report.ts";

export type Meter = (work: () => unknown) => Promise<number>;

export interface Cost {
  readonly ms: number;
  /** Includes what goes on in the background afterwards, so that putting work off does not hide it. */
  readonly untilIdleMs: number;
}

/** A program is idle if it takes less processor time than this within one look. */
const IDLE_MS = 35;
const LOOK_MS = 1_500;
const LOOK_COUNT_MAX = 100;

/** Of all threads of this process, since its start. */
export function processMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}

/** Of the child processes that end during the work. Linux counts it in ticks of 10 ms. */
export async function childrenMs(work: () => unknown): Promise<number> {
  const totalMs = (): number => {
    // The numbers after the program's name begin with the third field. Those of the children are the 16th and 17th.
    const fields = readFileSync("/proc/self/stat", "utf8").split(") ").at(-1)!.split(" ");
    return 10 * (Number(fields[13]) + Number(fields[14]));
  };
  const beforeMs = totalMs();
  await work();
  return totalMs() - beforeMs;
}

/** Of all threads of this process. */
export async function ownMs(work: () => unknown): Promise<number> {
  const beforeMs = processMs();
  await work();
  return processMs() - beforeMs;
}

export async function costOf(work: () => unknown, meter: Meter = ownMs): Promise<Cost> {
  let ms = 0;
  const untilIdleMs = await meter(async () => {
    ms = await meter(work);
    await untilIdle(meter);
  });
  return { ms, untilIdleMs };
}

export async function untilIdle(meter: Meter = ownMs): Promise<void> {
  for (let look = 0; look < LOOK_COUNT_MAX; look++) if ((await meter(() => sleep(LOOK_MS))) < IDLE_MS) return;
  throw new Error("the measured program does not become idle");
}

/** The subjects take turns. Returns the median of each figure, for each of them. */
export async function inTurns<const Subjects extends readonly unknown[], Name extends string>(
  roundCount: number,
  subjects: Subjects,
  measure: (subject: Subjects[number]) => Promise<Record<Name, number>>,
): Promise<{ [At in keyof Subjects]: Record<Name, number> }> {
  const all = subjects.map((): Record<string, number>[] => []);
  for (let round = 0; round < roundCount; round++)
    for (const [at, subject] of subjects.entries()) all[at]!.push(await measure(subject));
  return all.map((rounds) =>
    Object.fromEntries(
      Object.keys(rounds[0]!).map((name) => [name, median(rounds.map((each) => each[name]!))]),
    ),
  ) as { [At in keyof Subjects]: Record<Name, number> };
}

/** The peak of `resourceUsage` would include that of the parent. */
export function peakMemoryBytes(): number {
  return 1024 * Number(/VmHWM:\s+(\d+)/.exec(readFileSync("/proc/self/status", "utf8"))![1]);
}

export function diskBytesOf(directory: string): number {
  const entries = readdirSync(directory, { recursive: true, withFileTypes: true });
  return entries.reduce(
    (sum, { parentPath, name }) => sum + 512 * statSync(join(parentPath, name)).blocks,
    0,
  );
}
