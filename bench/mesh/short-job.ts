/** `short-job.ts FOLDER`: opens the folder's store, reads, writes and closes. Prints the time and the CPU time of each step in ms. */
import { kvstore, mapOf } from "@lattice/kvstore";
import { folderDevice } from "@lattice/runtime";

const steps: Record<string, { ms: number; cpuMs: number }> = {};

async function step<T>(name: string, work: () => Promise<T>): Promise<T> {
  const start = performance.now();
  const before = process.cpuUsage();
  const result = await work();
  const { user, system } = process.cpuUsage(before);
  steps[name] = { ms: performance.now() - start, cpuMs: (user + system) / 1000 };
  return result;
}

const device = folderDevice(process.argv[2]!, { listen: [{ host: "127.0.0.1" }] });
const { store, count } = await step("open and read", async () => {
  const opened = await device.open(undefined, { type: kvstore });
  return { store: opened, count: Number((await mapOf(opened.client).get("count")) ?? 0) };
});
await step("write", () => mapOf(store.client).set("count", String(count + 1)));
await step("close", () => store.close());
console.log(JSON.stringify(steps));
