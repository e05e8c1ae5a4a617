/** Clients that write until they are refused, and remember what was acknowledged. */
import { etcdserverpb } from "@lattice/etcd-proto";
import type { ClusterClient } from "../../src/client/index.ts";

export class WritingLoad {
  /** The revisions of the keys that are written only once. */
  readonly acknowledged = new Map<string, bigint>();
  /** Resolves with the errors that stopped the writers. */
  readonly ended: Promise<string[]>;
  readonly #client: ClusterClient;

  constructor(client: ClusterClient, writers = 2) {
    this.#client = client;
    const all = Array.from({ length: writers }, (_, writer) => this.#write(writer));
    this.ended = Promise.all(all.map((writing) => writing.catch((error: Error) => error.message)));
  }

  async lostIn({ kv }: ClusterClient): Promise<string[]> {
    const { kvs } = await kv.range({ key: Buffer.from("once/"), rangeEnd: Buffer.from("once0") });
    const found = new Map(kvs.map(({ key, modRevision }) => [Buffer.from(key).toString(), modRevision]));
    return [...this.acknowledged]
      .filter(([key, revision]) => found.get(key) !== revision)
      .map(([key]) => key);
  }

  async #write(writer: number): Promise<never> {
    const { kv, lease } = this.#client;
    for (let count = 0; ; count++) {
      const name = `once/${writer}/${count}`;
      const { id } = await lease.leaseGrant({ ttl: 600n });
      const success = [name, `often/${count % 7}`, `leased/${name}`].map(
        (key, at): etcdserverpb.RequestOp => {
          const requestPut = { key: Buffer.from(key), value: Buffer.from(name), lease: at === 2 ? id : 0n };
          return {
            request: { oneofKind: "requestPut", requestPut: etcdserverpb.PutRequest.create(requestPut) },
          };
        },
      );
      this.acknowledged.set(name, (await kv.txn({ success })).header!.revision);
      if (count % 5 === 0)
        await kv.deleteRange({ key: Buffer.from("often/"), rangeEnd: Buffer.from("often0") });
      if (count % 10 > 0) await lease.leaseRevoke({ id });
    }
  }
}
