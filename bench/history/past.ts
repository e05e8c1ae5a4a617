/** Measures reading and restoring the past of a store with a long history, through the socket of a daemon. */
import { setTimeout as delay } from "node:timers/promises";
import { methodsOfStore } from "@lattice/api";
import { KvStoreClient, kvstoreV1 } from "@lattice/kvstore/client";
import { utf8 } from "@lattice/model";
import { WatchedDaemon } from "../mesh/watched-daemon.ts";
import { median, report } from "../report.ts";
import { withScratch } from "../scratch.ts";

const WRITE_COUNT = Number(process.env["BENCH_PAST_COUNT"] ?? 100_000);
const PIPELINE_COUNT = 500;
const ROUNDS = 5;

export async function benchPast(): Promise<void> {
  for (const keyCount of [1_000, 1]) await withScratch((directory) => measure(directory, keyCount));
}

async function measure(directory: string, keyCount: number): Promise<void> {
  await using daemon = await WatchedDaemon.start(directory);
  const { client } = daemon;
  const { id } = await client.store.create({ name: "past" });
  await write(daemon, { from: 0, keyCount });
  const atMs = Date.now();
  await delay(2);
  await write(daemon, { from: WRITE_COUNT / 2, keyCount });
  const then = methodsOfStore(client, { store: id, service: KvStoreClient, at: atMs });
  console.log(
    `the middle of ${WRITE_COUNT.toLocaleString("en")} writes to ${keyCount.toLocaleString("en")} keys`,
  );
  await daemon.peaks();
  const gets: number[] = [];
  for (let round = 0; round < ROUNDS; round++)
    gets.push(await timeMs(() => then.get({ key: keyOf(round % keyCount) })));
  report("  get", `${median(gets).toFixed(1)} ms (first: ${gets[0]!.toFixed(0)})`, "≤ 100 ms");
  if (keyCount > 1) {
    const steps = {
      "list, with a replay": () => then.list({ limit: 100 }),
      "list again": () => then.list({ limit: 100, reverse: true }),
      "restore all keys": () => client.store.restore({ store: "past", atMs: BigInt(atMs) }),
    };
    for (const [name, step] of Object.entries(steps))
      report(`  ${name}`, `${(await timeMs(step)).toFixed(0)} ms`, "none");
  }
  report("  longest pause", `${(await daemon.peaks()).pauseMs.toFixed(0)} ms`, "≤ 50 ms");
}

/** Makes half of all writes, each of one key. */
async function write(
  { client }: WatchedDaemon,
  { from, keyCount }: { from: number; keyCount: number },
): Promise<void> {
  for (let first = from; first < from + WRITE_COUNT / 2; first += PIPELINE_COUNT) {
    const calls = Array.from({ length: PIPELINE_COUNT }, (_, at) => {
      const request = {
        key: keyOf((first + at) % keyCount),
        value: utf8(`${first + at}`.padEnd(100)),
        if: [],
      };
      return { method: "Put", message: kvstoreV1.PutRequest.toBinary(request) };
    });
    const { errorMessage } = await client.store.pipeline({ store: "past", calls });
    if (errorMessage !== "") throw new Error(errorMessage);
  }
}

function keyOf(number: number): Uint8Array {
  return utf8(`key/${String(number).padStart(6, "0")}`);
}

async function timeMs(work: () => Promise<unknown>): Promise<number> {
  const startMs = performance.now();
  await work();
  return performance.now() - startMs;
}
