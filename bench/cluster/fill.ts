/** Fills a cluster with keys under one prefix. */
import { calls, EtcdClient, etcdserverpb } from "@lattice/testkit/clusters";
import type { Contestant } from "./contestant.ts";

const KEYS_PER_TXN = 100;
const TXNS_AT_ONCE = 4;

export interface Filling {
  readonly prefix: string;
  /** A multiple of 100. */
  readonly keyCount: number;
  readonly value: Uint8Array;
}

export async function fill({ cluster }: Contestant, { prefix, keyCount, value }: Filling): Promise<void> {
  using client = new EtcdClient((await cluster.leader()).address);
  let next = 0;
  const putRest = async (): Promise<void> => {
    while (next < keyCount) {
      const success = Array.from({ length: KEYS_PER_TXN }, () => {
        const key = Buffer.from(prefix + String(next++).padStart(8, "0"));
        const requestPut = etcdserverpb.PutRequest.create({ key, value });
        return { request: { oneofKind: "requestPut" as const, requestPut } };
      });
      await client.call(calls.txn, { success });
    }
  };
  await Promise.all(Array.from({ length: TXNS_AT_ONCE }, putRest));
}
