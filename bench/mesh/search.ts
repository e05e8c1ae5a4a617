/** Measures a search in the keys and values of a large store, through the socket of a daemon. */
import { setTimeout as delay } from "node:timers/promises";
import { kvstoreV1 } from "@lattice/kvstore/client";
import { utf8 } from "@lattice/model";
import { median, report } from "../report.ts";
import { withScratch } from "../scratch.ts";
import { WatchedDaemon } from "./watched-daemon.ts";

const COUNT = Number(process.env["BENCH_SEARCH_COUNT"] ?? 1_000_000);
const BATCH_COUNT = 1000;
const IDLE_MS = 1000;
const ROUNDS = 3;
const STORE = "searched";
const CITIES = ["Lisbon", "Oslo", "Nairobi", "Zürich", "Lima", "Osaka", "Perth", "Quebec"];

const SEARCHES: Readonly<Record<string, Partial<kvstoreV1.SearchRequest>>> = {
  "a word in every eighth value": { text: "ZÜRICH" },
  "a word in one of 10,000 values": { text: "overdue" },
  "a word in one value in the middle": { text: "unicorn" },
  "a word that is absent": { text: "dragon" },
  "no word, by folders": { folders: true },
};

export function benchSearch(): Promise<void> {
  return withScratch(async (directory) => {
    await fill(directory);
    await using daemon = await WatchedDaemon.start(directory);
    await daemon.client.store.status({ store: STORE });
    await daemon.peaks();
    const settledMs = await untilIdle(daemon);
    report(
      `work after the start, for ${settledMs} ms: longest pause`,
      `${(await daemon.peaks()).pauseMs.toFixed(0)} ms`,
      "none",
    );
    console.log(`first results of a search in ${COUNT.toLocaleString("en")} keys and values`);
    for (const [name, request] of Object.entries(SEARCHES)) {
      await daemon.peaks();
      const times: number[] = [];
      for (let round = 0; round < ROUNDS; round++) times.push(await firstResultsMs(daemon, request));
      report(`  ${name}`, `${median(times).toFixed(0)} ms (first: ${times[0]!.toFixed(0)})`, "≤ 300 ms");
      report("    longest pause", `${(await daemon.peaks()).pauseMs.toFixed(0)} ms`, "≤ 50 ms");
    }
  });
}

/** Keeps the pauses of the start apart from those of the search. Returns how long it has waited. */
async function untilIdle(daemon: WatchedDaemon): Promise<number> {
  for (let waitedMs = IDLE_MS; ; waitedMs += IDLE_MS) {
    const before = daemon.cpuMs.all;
    await delay(IDLE_MS);
    if (daemon.cpuMs.all - before < IDLE_MS / 10 || waitedMs >= 30 * IDLE_MS) return waitedMs;
  }
}

async function fill(directory: string): Promise<void> {
  await using daemon = await WatchedDaemon.start(directory, { hasWatcher: false });
  await daemon.client.store.create({ name: STORE });
  for (let first = 0; first < COUNT; first += BATCH_COUNT) {
    const writes = Array.from({ length: Math.min(BATCH_COUNT, COUNT - first) }, (_, at) =>
      customer(first + at),
    );
    const message = kvstoreV1.BatchRequest.toBinary({ writes });
    await daemon.client.dynamic.call({ store: STORE, method: "Batch", message });
  }
}

/** About 110 bytes of JSON, in one of 20 folders. */
function customer(at: number): kvstoreV1.Write {
  const note = at === COUNT >> 1 ? "unicorn" : at % 10_000 === 9_999 ? "overdue" : "pays on time";
  const value = {
    name: `Customer ${at}`,
    email: `customer${at}@example.com`,
    city: CITIES[at % CITIES.length],
    note,
  };
  const key = `region-${10 + Math.floor((20 * at) / COUNT)}/${String(at).padStart(8, "0")}`;
  return { key: utf8(key), value: utf8(JSON.stringify(value)), delete: false };
}

/** Without results, it is the time to the end. */
async function firstResultsMs(
  { client }: WatchedDaemon,
  request: Partial<kvstoreV1.SearchRequest>,
): Promise<number> {
  const { SearchRequest, SearchReply } = kvstoreV1;
  const startMs = performance.now();
  for (let cursor: Uint8Array = new Uint8Array(); ;) {
    const message = SearchRequest.toBinary(SearchRequest.create({ ...request, cursor }));
    const reply = await client.dynamic.call({ store: STORE, method: "Search", message });
    const { found, next } = SearchReply.fromBinary(reply.message);
    if (found.length > 0 || next.length === 0) return performance.now() - startMs;
    cursor = next;
  }
}
