/** Measures a member's processor time for counting many keys, and for reading them in pages as Kubernetes does. */
import { calls, EtcdClient } from "@lattice/testkit/clusters";
import type { Contestant } from "./contestant.ts";
import { fill } from "./fill.ts";
import { measureProcessors, type SecondsByJob } from "./processor-time.ts";

const PREFIX = "/registry/counted/default/";
const ALL = { key: Buffer.from(PREFIX), rangeEnd: Buffer.from(`${PREFIX.slice(0, -1)}0`) };
const VALUE = Buffer.alloc(256, "v");
/** The page sizes of kubectl and of the API server's cache. */
const PAGE_KEYS = [500, 10_000];
/** A single count is too short for the clock of /proc. */
const COUNTS = 10;

export function fillForCounts(contestant: Contestant, keyCount: number): Promise<void> {
  return fill(contestant, { prefix: PREFIX, keyCount, value: VALUE });
}

/** A member may learn from a count, so the first one is measured apart. */
export async function measureFirstCount({ cluster }: Contestant, keyCount: number): Promise<SecondsByJob> {
  const { address, pid } = await cluster.leader();
  using client = new EtcdClient(address);
  const { use } = await measureProcessors([pid], () => count(client, keyCount, 0));
  return new Map([["first count", use.serverSeconds]]);
}

export async function measureCounts({ cluster }: Contestant, keyCount: number): Promise<SecondsByJob> {
  const { address, pid } = await cluster.leader();
  using client = new EtcdClient(address);
  const seconds = async (body: () => Promise<void>) =>
    (await measureProcessors([pid], body)).use.serverSeconds;
  const figures = new Map<string, number>();
  const counting = await seconds(async () => {
    for (let done = 0; done < COUNTS; done++) await count(client, keyCount, done);
  });
  figures.set("count", counting / COUNTS);
  for (const limit of PAGE_KEYS)
    figures.set(`pages of ${limit}`, await seconds(() => readPages(client, { keyCount, limit })));
  return figures;
}

/** A put comes first, so that no count is the repetition of another. */
async function count(client: EtcdClient, keyCount: number, changed: number): Promise<void> {
  await client.call(calls.put, { key: Buffer.from(PREFIX + String(changed).padStart(8, "0")), value: VALUE });
  const answer = await client.call(calls.range, { ...ALL, countOnly: true });
  expectCount(answer.count, keyCount);
}

async function readPages(client: EtcdClient, { keyCount, limit }: { keyCount: number; limit: number }) {
  let request = { ...ALL, limit: BigInt(limit), revision: 0n };
  for (let left = keyCount; left > 0; left -= limit) {
    const page = await client.call(calls.range, request);
    expectCount(page.count, left);
    const key = Buffer.concat([page.kvs.at(-1)!.key, Buffer.of(0)]);
    request = { ...request, key, revision: request.revision || page.header!.revision };
  }
}

function expectCount(found: bigint, expected: number): void {
  if (Number(found) !== expected) throw new Error(`the count is ${found} instead of ${expected}`);
}
