/** Asks Chromium what a page costs. */
import type { Browser, CDPSession, Page } from "playwright-core";

export interface Heap {
  readonly objectBytes: number;
  /** Array buffers, and strings that the browser keeps outside the heap, such as scripts. */
  readonly bufferBytes: number;
}

interface HeapUsage {
  readonly usedSize: number;
  readonly backingStorageSize: number;
}

interface TraceEvent {
  readonly name: string;
  readonly pid: number;
  readonly tid: number;
  /** The processor time of its thread, in microseconds. */
  readonly tdur?: number;
  readonly args?: { readonly name?: string; readonly data?: { readonly url?: string } };
}

/** Of all processes of the browser, so it includes workers, the compiler and IndexedDB. */
export async function processorMs(browser: Browser, work: () => Promise<unknown>): Promise<number> {
  const session = await browser.newBrowserCDPSession();
  const read = async (): Promise<Map<number, number>> => {
    const { processInfo } = await session.send("SystemInfo.getProcessInfo");
    return new Map(processInfo.map(({ id, cpuTime }) => [id, cpuTime * 1000]));
  };
  const before = await read();
  await work();
  const after = await read();
  await session.detach();
  return [...after].reduce((sum, [id, ms]) => sum + ms - (before.get(id) ?? 0), 0);
}

/** The processor time of the longest task in the main thread of a page. The browser's own pages do not count. */
export async function longestTaskMs(browser: Browser, work: () => Promise<unknown>): Promise<number> {
  await browser.startTracing(undefined, { categories: ["disabled-by-default-devtools.timeline"] });
  await work();
  const { traceEvents } = JSON.parse((await browser.stopTracing()).toString()) as {
    traceEvents: TraceEvent[];
  };
  const threadOf = ({ pid, tid }: TraceEvent): string => `${pid} ${tid}`;
  const ours = new Set(
    traceEvents.filter(({ args }) => args?.data?.url?.startsWith("http://localhost")).map(({ pid }) => pid),
  );
  const main = new Set(
    traceEvents.filter(({ args, pid }) => args?.name === "CrRendererMain" && ours.has(pid)).map(threadOf),
  );
  const tasks = traceEvents.filter((event) => event.name === "RunTask" && main.has(threadOf(event)));
  if (tasks.length === 0) throw new Error("the trace has no tasks");
  return tasks.reduce((longest, { tdur = 0 }) => Math.max(longest, tdur), 0) / 1000;
}

/** Of a page and its workers, after a collection. */
export async function heapOf(page: Page): Promise<Heap> {
  const session = await page.context().newCDPSession(page);
  const workers: string[] = [];
  session.on("Target.attachedToTarget", ({ sessionId }) => workers.push(sessionId));
  await session.send("Target.setAutoAttach", {
    autoAttach: true,
    waitForDebuggerOnStart: false,
    flatten: false,
  });
  await session.send("HeapProfiler.collectGarbage");
  const usages: HeapUsage[] = [await session.send("Runtime.getHeapUsage")];
  if (workers.length !== page.workers().length) throw new Error("cannot attach to the workers of the page");
  for (const worker of workers) {
    await ask(session, worker, "HeapProfiler.collectGarbage");
    usages.push((await ask(session, worker, "Runtime.getHeapUsage")) as HeapUsage);
  }
  await session.detach();
  return {
    objectBytes: usages.reduce((sum, { usedSize }) => sum + usedSize, 0),
    bufferBytes: usages.reduce((sum, { backingStorageSize }) => sum + backingStorageSize, 0),
  };
}

/** Playwright has no session for a worker, so the message goes through that of its page. */
async function ask(session: CDPSession, sessionId: string, method: string): Promise<unknown> {
  const answer = new Promise<{ message: string }>((resolve) =>
    session.once("Target.receivedMessageFromTarget", resolve),
  );
  await session.send("Target.sendMessageToTarget", { sessionId, message: JSON.stringify({ id: 1, method }) });
  return (JSON.parse((await answer).message) as { result: unknown }).result;
}
