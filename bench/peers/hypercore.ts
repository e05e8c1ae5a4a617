/** Hypercore: one block per entry, replicated over plain TCP with its own encryption and no discovery. */
import { connect, createServer, type Socket } from "node:net";
import { pipeline, type Duplex } from "node:stream";
import type { Contestant } from "./contestant.ts";
import { KEY_BYTES } from "./entries.ts";
import { requireLibrary } from "./libraries.ts";
import { listen } from "./loopback.ts";

interface Corestore {
  ready(): Promise<void>;
  get(options: { name: string } | { key: string }): Core;
  replicate(isInitiator: boolean): Duplex;
  close(): Promise<void>;
}

interface Core {
  readonly id: string;
  readonly length: number;
  ready(): Promise<void>;
  append(blocks: Buffer[]): Promise<unknown>;
  download(range: { start: number; end: number }): { done(): Promise<void> };
  get(index: number, options: { wait: false }): Promise<Buffer | null>;
}

export const hypercore: Contestant = {
  durability: "signed; in RocksDB without fsync when a write returns. A log, with no lookup by key",

  async openHost(directory) {
    const store = await open(directory);
    const core = store.get({ name: "entries" });
    await core.ready();
    const server = createServer((socket) => link(socket, store.replicate(false)));
    return {
      write: (entries) =>
        core.append(entries.map(({ key, value }) => Buffer.concat([Buffer.from(key), value]))),
      serve: async () => ({ address: `tcp://${await listen(server)}`, id: core.id }),
    };
  },

  async openGuest(directory) {
    const store = await open(directory);
    return {
      async fetch({ address, id, count }) {
        const core = store.get({ key: id });
        await core.ready();
        const { hostname, port } = new URL(address);
        link(connect(Number(port), hostname), store.replicate(true));
        await core.download({ start: 0, end: count }).done();
      },
      close: () => store.close(),
    };
  },

  async *readBack(directory, { id }) {
    const store = await open(directory);
    const core = store.get({ key: id });
    await core.ready();
    for (let index = 0; index < core.length; index++) {
      const block = await core.get(index, { wait: false });
      if (block !== null)
        yield { key: block.toString("utf8", 0, KEY_BYTES), value: block.subarray(KEY_BYTES) };
    }
    await store.close();
  },
};

async function open(directory: string): Promise<Corestore> {
  const store = new (requireLibrary<new (directory: string) => Corestore>("corestore"))(directory);
  await store.ready();
  return store;
}

function link(socket: Socket, replication: Duplex): void {
  // The connection always ends with an error, because the host is killed.
  pipeline(socket.setNoDelay(), replication, socket, () => undefined);
}
