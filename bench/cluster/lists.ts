/**
 * Requests several lists of 90 MB at a time on one connection, as Kubernetes does. Measures small reads on
 * the same and on another connection meanwhile, and the memory of the member.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { connect, type ClientHttp2Session } from "node:http2";
import { calls, etcdserverpb } from "@lattice/testkit/clusters";
import { median } from "../report.ts";
import type { Contestant } from "./contestant.ts";
import { fill } from "./fill.ts";
import { measureProcessors } from "./processor-time.ts";

const KEY_COUNT = 90_000;
const VALUE = Buffer.alloc(1_000, "v");
const LISTS_AT_ONCE = 4;
const WINDOW_BYTES = 4 << 20;

export interface ListFigures {
  /** For all lists of one round. */
  readonly listMs: number;
  readonly serverSeconds: number;
  readonly smallMs: readonly number[];
  readonly otherMs: readonly number[];
  /** Failed lists and small reads. */
  readonly failureCount: number;
  /** The peak memory of the member. `restBytes` is its memory before the first list. */
  readonly peakBytes: number;
  readonly restBytes: number;
}

export function fillForLists(contestant: Contestant): Promise<void> {
  return fill(contestant, { prefix: "list/", keyCount: KEY_COUNT, value: VALUE });
}

export async function measureLists({ cluster }: Contestant): Promise<ListFigures> {
  const { address, pid } = await cluster.leader();
  const [session, other] = await Promise.all([connected(address), connected(address)]);
  // Resets the peak memory that Linux reports.
  writeFileSync(`/proc/${pid}/clear_refs`, "5");
  const restBytes = memoryOf(pid, "VmRSS");
  const list = requestOf({ key: Buffer.from("list/"), rangeEnd: Buffer.from("list0") });
  const small = requestOf({ key: Buffer.from("list/00000000") });
  const isOver = { value: false };
  const beside = [session, other].map((each) => askUntil(isOver, () => answered(each, small, VALUE.length)));
  const start = performance.now();
  const askForList = () => answered(session, list, KEY_COUNT * VALUE.length);
  const { result: answers, use } = await measureProcessors([pid], () =>
    Promise.all(Array.from({ length: LISTS_AT_ONCE }, askForList)),
  );
  const listMs = performance.now() - start;
  isOver.value = true;
  const [ofSame, ofOther] = (await Promise.all(beside)) as [Asked, Asked];
  const peakBytes = memoryOf(pid, "VmHWM");
  session.destroy();
  other.destroy();
  const failureCount =
    answers.filter((isWell) => !isWell).length + ofSame.failureCount + ofOther.failureCount;
  const { serverSeconds } = use;
  return {
    listMs,
    serverSeconds,
    smallMs: ofSame.ms,
    otherMs: ofOther.ms,
    failureCount,
    peakBytes,
    restBytes,
  };
}

export function reportLists(name: string, rounds: readonly ListFigures[]): void {
  const all = (pick: (figures: ListFigures) => readonly number[]) =>
    rounds.flatMap(pick).toSorted((a, b) => a - b);
  const at = (values: readonly number[], share: number) =>
    `${(values[Math.min(values.length - 1, Math.floor(values.length * share))] ?? NaN).toFixed(1)} ms`;
  const same = all(({ smallMs }) => smallMs);
  const other = all(({ otherMs }) => otherMs);
  const mebibytes = (pick: (figures: ListFigures) => number) =>
    `${(Math.max(...rounds.map(pick)) / 2 ** 20).toFixed(0)} MiB`;
  console.log(
    [
      `${name}: ${LISTS_AT_ONCE} lists of ${(KEY_COUNT * VALUE.length) / 1e6} MB in ${median(rounds.map(({ listMs }) => listMs)).toFixed(0)} ms`,
      `processor time ${median(rounds.map(({ serverSeconds }) => serverSeconds)).toFixed(2)} s`,
      `small reads on the same connection p50 ${at(same, 0.5)}, p99 ${at(same, 0.99)}`,
      `on another connection p50 ${at(other, 0.5)}, p99 ${at(other, 0.99)}`,
      `rejected or failed ${rounds.reduce((sum, { failureCount }) => sum + failureCount, 0)}`,
      `memory ${mebibytes(({ restBytes }) => restBytes)} before, ${mebibytes(({ peakBytes }) => peakBytes)} at the peak`,
    ].join("; "),
  );
}

interface Asked {
  readonly ms: readonly number[];
  readonly failureCount: number;
}

async function askUntil(isOver: { readonly value: boolean }, ask: () => Promise<boolean>): Promise<Asked> {
  const ms: number[] = [];
  let failureCount = 0;
  while (!isOver.value) {
    const start = performance.now();
    if (await ask()) ms.push(performance.now() - start);
    else failureCount += 1;
  }
  return { ms, failureCount };
}

async function connected(address: string): Promise<ClientHttp2Session> {
  const session = connect(`http://${address}`, { settings: { initialWindowSize: WINDOW_BYTES } });
  // The calls report the error.
  session.on("error", () => {});
  await new Promise<void>((resolve) => session.once("connect", () => resolve()));
  session.setLocalWindowSize(4 * WINDOW_BYTES);
  return session;
}

function requestOf(fields: Partial<etcdserverpb.RangeRequest>): Uint8Array {
  const message = etcdserverpb.RangeRequest.toBinary(etcdserverpb.RangeRequest.create(fields));
  const prefix = Buffer.alloc(5);
  prefix.writeUInt32BE(message.length, 1);
  return Buffer.concat([prefix, message]);
}

/** Returns whether the call succeeded with at least this many bytes. The bytes are counted and discarded. */
async function answered(
  session: ClientHttp2Session,
  request: Uint8Array,
  bytesMin: number,
): Promise<boolean> {
  if (session.closed || session.destroyed) {
    await new Promise((resolve) => setImmediate(resolve));
    return false;
  }
  const stream = session.request({
    ":method": "POST",
    ":path": calls.range.path,
    "content-type": "application/grpc",
    te: "trailers",
  });
  let bytes = 0;
  let status: unknown;
  stream.on("data", (chunk: Buffer) => (bytes += chunk.length));
  stream.on("trailers", (fields) => (status = fields["grpc-status"]));
  stream.on("error", () => {});
  stream.end(request);
  await new Promise<void>((resolve) => stream.once("close", () => resolve()));
  return status === "0" && bytes >= bytesMin;
}

function memoryOf(pid: number, name: "VmRSS" | "VmHWM"): number {
  const status = readFileSync(`/proc/${pid}/status`, "utf8");
  return Number(new RegExp(`${name}:\\s+(\\d+) kB`).exec(status)![1]) * 1024;
}
