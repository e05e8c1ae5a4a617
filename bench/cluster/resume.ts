/**
 * Idle watches resume after a graceful restart of their member, from before many puts to other keys. Measures the time
 * until each has its next event.
 */
import { calls, EtcdClient, etcdserverpb } from "@lattice/testkit/clusters";
import type { Contestant } from "./contestant.ts";
import { measureProcessors } from "./processor-time.ts";

export const WATCH_COUNT = 2_000;
const PUT_COUNT = 20_000;
const IN_FLIGHT = 100;
const CONNECTION_COUNT = 20;
const PATIENCE_MS = 45_000;

export interface ResumeFigures {
  readonly ms: number;
  /** The processor time of the member. */
  readonly serverSeconds: number;
  /** The watches that got their event in time. */
  readonly servedCount: number;
}

export async function measureResume({ cluster }: Contestant): Promise<ResumeFigures> {
  const member = await cluster.leader();
  const keyOf = (at: number): Buffer => Buffer.from(`idle/${at}`);
  const startRevision = (await putAll(member.address, 1, () => Buffer.from("other"))) + 1n;
  await putAll(member.address, PUT_COUNT, (at) => Buffer.from(`other/${at}`));
  await member.end("SIGTERM");
  member.start();
  await cluster.untilServing(member);
  await putAll(member.address, WATCH_COUNT, keyOf);

  const clients = Array.from({ length: CONNECTION_COUNT }, () => new EtcdClient(member.address));
  for (const client of clients) await client.call(calls.status, {});
  let servedCount = 0;
  const resume = async (at: number): Promise<void> => {
    const watch = clients[at % CONNECTION_COUNT]!.watch({ deadlineMs: PATIENCE_MS });
    const createRequest = etcdserverpb.WatchCreateRequest.create({ key: keyOf(at), startRevision });
    watch.send({ requestUnion: { oneofKind: "createRequest", createRequest } });
    await watch.next();
    if ((await watch.next())?.events.length === 1) servedCount += 1;
  };
  const start = performance.now();
  const { use } = await measureProcessors([member.pid], () =>
    Promise.allSettled(Array.from({ length: WATCH_COUNT }, (_, at) => resume(at))),
  );
  const ms = performance.now() - start;
  for (const client of clients) client.close();
  return { ms, serverSeconds: use.serverSeconds, servedCount };
}

/** Returns the revision of a put, which is the last one if there is only one. */
async function putAll(address: string, count: number, keyOf: (at: number) => Uint8Array): Promise<bigint> {
  using client = new EtcdClient(address);
  await client.call(calls.status, {});
  let next = 0;
  let revision = 0n;
  const work = async (): Promise<void> => {
    while (next < count) {
      const { header } = await client.call(calls.put, { key: keyOf(next++), value: Buffer.alloc(100) });
      revision = header!.revision;
    }
  };
  await Promise.all(Array.from({ length: IN_FLIGHT }, work));
  return revision;
}
