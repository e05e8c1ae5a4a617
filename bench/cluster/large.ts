/** Sends the largest reads and deletes to the leader, and measures the longest wait of a put at any member meanwhile. */
import { connect, type IncomingHttpHeaders } from "node:http2";
import { setTimeout as delay } from "node:timers/promises";
import { calls, EtcdClient, fillLarge, largeRequests, type LargeRequest } from "@lattice/testkit/clusters";
import type { Contestant } from "./contestant.ts";

/** With 300,000 keys, an answer has 200 MB. */
const VALUE_BYTES = 640;
const DEADLINE_MS = 60_000;
const PUT_PAUSE_MS = 5;
/** Puts go on after the answer, while the other members finish and the changes are written to disk. */
const AFTER_MS = 2_000;
const WINDOW_BYTES = 4 << 20;

export interface LargeFigures {
  readonly name: string;
  /** Undefined if the request failed. */
  readonly tookMs: number | undefined;
  readonly longestPutMs: number;
  readonly elections: number;
}

/** Runs the requests whose names contain `chosen`. */
export async function measureLarge(
  contestant: Contestant,
  { keyCount, chosen }: { keyCount: number; chosen: string },
): Promise<LargeFigures[]> {
  const figures: LargeFigures[] = [];
  let isFilled = false;
  for (const request of largeRequests.filter(({ name }) => name.includes(chosen))) {
    using client = new EtcdClient((await contestant.cluster.leader()).address);
    if (!isFilled) await fillLarge(client, { keyCount, valueBytes: VALUE_BYTES, deadlineMs: DEADLINE_MS });
    await delay(AFTER_MS);
    figures.push(await measureOne(contestant, request));
    isFilled = !request.deletes;
  }
  return figures;
}

export function reportLarge(names: readonly string[], all: readonly (readonly LargeFigures[])[]): void {
  const print = (first: string, columns: readonly string[]): void =>
    console.log(first.padStart(24) + columns.map((column) => column.padStart(44)).join(""));
  print("longest put, goal 100 ms", names);
  for (const [at, { name }] of all[0]!.entries()) {
    const columns = all.map((figures) => {
      const { tookMs, longestPutMs, elections } = figures[at]!;
      const took = tookMs === undefined ? "failed" : `took ${(tookMs / 1000).toFixed(1)} s`;
      return `${longestPutMs.toFixed(0)} ms (${took}, ${elections} elections)`;
    });
    print(name, columns);
  }
}

async function measureOne({ cluster }: Contestant, request: LargeRequest): Promise<LargeFigures> {
  const { address } = await cluster.leader();
  const termBefore = await termAt(address);
  const stop = new AbortController();
  const putting = cluster.addresses.map((each) => longestPutMs(each, stop.signal));
  const start = performance.now();
  const tookMs = (await succeeds(address, request)) ? performance.now() - start : undefined;
  await delay(AFTER_MS);
  stop.abort();
  const longest = Math.max(...(await Promise.all(putting)));
  return {
    name: request.name,
    tookMs,
    longestPutMs: longest,
    elections: (await termAt(address)) - termBefore,
  };
}

async function termAt(address: string): Promise<number> {
  using client = new EtcdClient(address);
  return Number((await client.call(calls.status, {})).raftTerm);
}

/** A put that fails is repeated, and its wait goes on. */
async function longestPutMs(address: string, signal: AbortSignal): Promise<number> {
  using client = new EtcdClient(address);
  const put = () => client.call(calls.put, { key: Buffer.from("beside") }).catch(() => undefined);
  let longest = 0;
  while (!signal.aborted) {
    const start = performance.now();
    while ((await put()) === undefined) await delay(PUT_PAUSE_MS);
    longest = Math.max(longest, performance.now() - start);
    await delay(PUT_PAUSE_MS);
  }
  return longest;
}

/** Discards the answer as it arrives, because collecting it would delay the puts of this process. */
async function succeeds(address: string, { path, bytes }: LargeRequest): Promise<boolean> {
  const session = connect(`http://${address}`, { settings: { initialWindowSize: WINDOW_BYTES } });
  session.on("error", () => {});
  session.once("connect", () => session.setLocalWindowSize(WINDOW_BYTES));
  const stream = session.request({
    ":method": "POST",
    ":path": path,
    "content-type": "application/grpc",
    te: "trailers",
  });
  let status: unknown;
  const ended = (fields: IncomingHttpHeaders): void => {
    status ??= fields["grpc-status"];
    if (fields["grpc-message"]) console.error(`${path}: ${String(fields["grpc-message"])}`);
  };
  stream.on("response", ended).on("trailers", ended);
  stream.on("error", () => {});
  const prefix = Buffer.alloc(5);
  prefix.writeUInt32BE(bytes.length, 1);
  stream.resume().end(Buffer.concat([prefix, bytes]));
  await new Promise((resolve) => stream.once("close", resolve));
  session.destroy();
  return status === "0";
}
