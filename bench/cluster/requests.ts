/** The everyday requests of a cluster: one client's puts, a list of 1,000 keys, and the updates of Kubernetes. */
import { calls, etcdserverpb } from "@lattice/testkit/clusters";
import { median, perSecond, timed } from "../report.ts";
import type { Contestant } from "./contestant.ts";
import { fill } from "./fill.ts";
import { LeanClient } from "./lean-client.ts";
import { measureProcessors } from "./processor-time.ts";
import { putMessage, VALUE_BYTES, type Row, type Speed } from "./workload.ts";

const { Compare_CompareResult, Compare_CompareTarget, PutRequest, RangeRequest, TxnRequest, TxnResponse } =
  etcdserverpb;

const VALUE = Buffer.alloc(VALUE_BYTES, "v");
const LISTED_KEYS = 1_000;

/** Sends the next request of one client, and checks its response. */
type Caller = () => Promise<void>;

export interface RequestRow extends Pick<Row, "name" | "inFlight" | "requests" | "goal"> {
  readonly path: string;
  readonly newCaller: (client: LeanClient) => Caller;
}

const PUTS = { path: calls.put.path, newCaller: putter, inFlight: 1 };

export const firstPuts: RequestRow = { ...PUTS, name: "first 300 puts", requests: 300, goal: 0.7 };

export const warmRows: readonly RequestRow[] = [
  { ...PUTS, name: "put, 1 warm client", requests: 1_000, goal: 1.3 },
  {
    name: "range of 1000 keys",
    path: calls.range.path,
    newCaller: lister,
    inFlight: 1,
    requests: 150,
    goal: 1,
  },
  {
    name: "Kubernetes txn, 50",
    path: calls.txn.path,
    newCaller: updater,
    inFlight: 50,
    requests: 5_000,
    goal: 2,
  },
];

export function fillForRequests(contestant: Contestant): Promise<void> {
  return fill(contestant, { prefix: "listed/", keyCount: LISTED_KEYS, value: VALUE });
}

export async function measureRequests({ cluster }: Contestant, row: RequestRow): Promise<Speed> {
  using client = await LeanClient.connect((await cluster.leader()).address, row.path);
  const timesMs: number[] = [];
  let left = row.requests;
  const callRest = async (call: Caller): Promise<void> => {
    while (left-- > 0) {
      const sentMs = performance.now();
      await call();
      timesMs.push(performance.now() - sentMs);
    }
  };
  const callers = Array.from({ length: row.inFlight }, () => row.newCaller(client));
  const { result: ms, use } = await measureProcessors(cluster.pids, () =>
    timed(() => Promise.all(callers.map(callRest))),
  );
  return {
    ...use,
    requests: row.requests,
    perSecond: perSecond(row.requests, ms),
    p50Ms: median(timesMs),
    p99Ms: timesMs.toSorted((a, b) => a - b)[Math.floor(timesMs.length * 0.99)]!,
  };
}

function putter(client: LeanClient): Caller {
  const request = putMessage("bench/key");
  return async () => void (await client.call(request));
}

function lister(client: LeanClient): Caller {
  const range = RangeRequest.create({ key: Buffer.from("listed/"), rangeEnd: Buffer.from("listed0") });
  const request = RangeRequest.toBinary(range);
  return async () => {
    const { length } = await client.call(request);
    if (length < LISTED_KEYS * VALUE_BYTES) throw new Error(`${length} bytes are too few for the range`);
  };
}

let objectCount = 0;

/** Like Kubernetes' API server, it puts an object if its revision is still the known one, and reads it otherwise. */
function updater(client: LeanClient): Caller {
  const key = Buffer.from(`/registry/configmaps/default/map-${objectCount++}`);
  const known = { oneofKind: "modRevision" as const, modRevision: 0n };
  const update = TxnRequest.create({
    compare: [{ key, target: Compare_CompareTarget.MOD, result: Compare_CompareResult.EQUAL }],
    success: [{ request: { oneofKind: "requestPut", requestPut: PutRequest.create({ key, value: VALUE }) } }],
    failure: [{ request: { oneofKind: "requestRange", requestRange: RangeRequest.create({ key }) } }],
  });
  update.compare[0]!.targetUnion = known;
  // Encoded messages can be joined, so the operations are encoded only once.
  const operations = TxnRequest.toBinary({ ...update, compare: [] });
  return async () => {
    const condition = TxnRequest.toBinary({ compare: update.compare, success: [], failure: [] });
    const { succeeded, header } = TxnResponse.fromBinary(
      await client.call(Buffer.concat([condition, operations])),
    );
    if (!succeeded) throw new Error(`the update of ${key.toString()} has failed`);
    known.modRevision = header!.revision;
  };
}
