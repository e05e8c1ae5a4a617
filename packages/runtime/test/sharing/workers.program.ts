/** Runs a rolling restart under `node:cluster` or in threads, and prints what each new worker has read. */
import cluster from "node:cluster";
import { once } from "node:events";
import { isMainThread, parentPort, Worker } from "node:worker_threads";
import { openMap } from "../../src/index.ts";

const [kind, folder] = process.argv.slice(2) as ["cluster" | "threads", string];

if (cluster.isPrimary && isMainThread) await (kind === "cluster" ? restartProcesses() : restartThreads());
else await work();

async function restartProcesses(): Promise<void> {
  const first = cluster.fork();
  await report(first);
  first.disconnect();
  await once(first, "disconnect");
  // The first worker still has its map open, as one does that finishes its jobs.
  const second = cluster.fork();
  await report(second);
  console.log(process.getActiveResourcesInfo().filter((name) => name === "TCPServerWrap").length);
  first.process.kill("SIGTERM");
  await once(first, "exit");
  const third = cluster.fork();
  await report(third);
  for (const worker of [second, third]) worker.process.kill("SIGKILL");
}

async function restartThreads(): Promise<void> {
  const start = (): Worker => new Worker(import.meta.filename, { argv: [kind, folder] });
  const first = start();
  await report(first);
  const second = start();
  await report(second);
  await first.terminate();
  const third = start();
  await report(third);
  await Promise.all([second.terminate(), third.terminate()]);
}

async function report(worker: NodeJS.EventEmitter): Promise<void> {
  const [read] = (await once(worker, "message")) as [string];
  console.log(read);
}

async function work(): Promise<void> {
  const map = await openMap(folder, { listen: [{ host: "127.0.0.1" }] });
  if (cluster.isWorker) process.once("SIGTERM", () => void map.close());
  const runs = `${(await map.get("runs")) ?? ""}x`;
  await map.set("runs", runs);
  if (parentPort === null) process.send!(runs);
  else parentPort.postMessage(runs);
}
