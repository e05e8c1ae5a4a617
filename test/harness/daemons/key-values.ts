import type { LatticeClient } from "../../../packages/api/src/index.ts";
import { kvstoreV1 } from "../../../packages/kvstore/src/index.ts";
import type { Daemon } from "./daemon.ts";

/** A key-value store on a node, over one connection. */
export class KeyValues implements AsyncDisposable {
  readonly client: LatticeClient;
  readonly store: string;

  private constructor(client: LatticeClient, store: string) {
    this.client = client;
    this.store = store;
  }

  /** Uses the only root store. */
  static async connect(node: Daemon): Promise<KeyValues> {
    const client = await node.connect();
    const { stores } = await client.store.list({});
    const root = stores.find(({ parentId }) => parentId.length === 0);
    return new KeyValues(client, Buffer.from(root!.id).toString("hex"));
  }

  async put(key: string, value: string): Promise<void> {
    const message = kvstoreV1.PutRequest.toBinary({ key: bytes(key), value: bytes(value), if: [] });
    await this.client.dynamic.call({ store: this.store, method: "Put", message });
  }

  async all(): Promise<Map<string, string>> {
    const found = new Map<string, string>();
    let cursor: Uint8Array = new Uint8Array(0);
    do {
      const message = kvstoreV1.ListRequest.toBinary(kvstoreV1.ListRequest.create({ cursor }));
      const reply = await this.client.dynamic.call({ store: this.store, method: "List", message });
      const { entries, next } = kvstoreV1.ListReply.fromBinary(reply.message);
      for (const { key, value } of entries)
        found.set(Buffer.from(key).toString(), Buffer.from(value).toString());
      cursor = next;
    } while (cursor.length > 0);
    return found;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.client.close();
  }
}

function bytes(text: string): Uint8Array {
  return new TextEncoder().encode(text);
}
