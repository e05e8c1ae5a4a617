/** Kills this process if a test hangs. It counts processor time and idle time, which a busy machine does not stretch. */
import { setInterval } from "node:timers";
import { isMainThread, Worker, workerData } from "node:worker_threads";

export interface Times {
  readonly processorMs: number;
  readonly idleMs: number;
}

const CHECK_MS = 100;

export function timesNow(): Times {
  const { user, system } = process.cpuUsage();
  return { processorMs: (user + system) / 1000, idleMs: performance.nodeTiming.idleTime };
}

/** Returns a function that allows so much more time from now on. */
export function startWatchdog(): (allowed: Times) => void {
  const deadlines = new Float64Array(new SharedArrayBuffer(16)).fill(Infinity);
  // An endless loop blocks the timers of this thread, and another thread cannot see when this one is idle.
  new Worker(import.meta.filename, { workerData: deadlines }).unref();
  setInterval(() => killIf(timesNow().idleMs > deadlines[1]!), CHECK_MS).unref();
  return (allowed) => {
    const now = timesNow();
    deadlines.set([now.processorMs + allowed.processorMs, now.idleMs + allowed.idleMs]);
  };
}

function killIf(isLate: boolean): void {
  if (isLate) process.kill(process.pid, "SIGKILL");
}

if (!isMainThread)
  setInterval(() => killIf(timesNow().processorMs > (workerData as Float64Array)[0]!), CHECK_MS);
