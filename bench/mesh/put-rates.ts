/**
 * Worker thread: measures one round of durable puts for each message. Each version needs its own thread, because the
 * native code of LMDB has one buffer per thread.
 */
import { join } from "node:path";
import { parentPort, workerData } from "node:worker_threads";
import type * as Kernel from "@lattice/kernel";
import type * as KvStore from "@lattice/kvstore";
import { utf8 } from "@lattice/model";
import { perSecond } from "../report.ts";

export interface PutLoad {
  readonly checkout: string;
  readonly directory: string;
  readonly roundMs: number;
  readonly inFlight: number;
  readonly batchCount: number;
  readonly value: Uint8Array;
}

export interface Rates {
  readonly single: number;
  readonly flight: number;
  readonly batched: number;
}

const { checkout, directory, roundMs, inFlight, batchCount, value } = workerData as PutLoad;
const { openStore } = (await import(join(checkout, "packages/kernel/dist/index.js"))) as typeof Kernel;
const { kvstore } = (await import(join(checkout, "packages/kvstore/dist/index.js"))) as typeof KvStore;
const store = await openStore({ directory, type: kvstore });
let next = 0;

parentPort!.on("message", (order: "measure" | "close") => {
  if (order === "close") void store.close().then(() => parentPort!.close());
  else void measure().then((rates) => parentPort!.postMessage(rates));
});

async function measure(): Promise<Rates> {
  const put = (): Promise<unknown> => store.methods.put(newEntry());
  const batch = (): Promise<unknown> =>
    store.methods.batch({ writes: Array.from({ length: batchCount }, newEntry) });
  return {
    single: await callLoop(put, 1),
    flight: await callLoop(put, inFlight),
    batched: batchCount * (await callLoop(batch, 4)),
  };
}

function newEntry(): { key: Uint8Array; value: Uint8Array } {
  return { key: utf8(`key/${next++}`), value };
}

async function callLoop(call: () => Promise<unknown>, callerCount: number): Promise<number> {
  const start = performance.now();
  let count = 0;
  const caller = async (): Promise<void> => {
    while (performance.now() - start < roundMs) {
      await call();
      count += 1;
    }
  };
  await Promise.all(Array.from({ length: callerCount }, caller));
  return perSecond(count, performance.now() - start);
}
