/** Yjs: one map in one document, saved by y-leveldb and synced by y-websocket. */
import type { Contestant } from "./contestant.ts";
import { requireLibrary } from "./libraries.ts";
import { listenForWebSockets } from "./loopback.ts";

interface Doc {
  getMap(): Map<string, Uint8Array>;
  transact(change: () => void): void;
  on(event: "update", listener: (update: Uint8Array) => void): void;
}

interface Persistence {
  storeUpdate(name: string, update: Uint8Array): Promise<unknown>;
  getYDoc(name: string): Promise<Doc>;
  destroy(): Promise<void>;
}

interface WebSocketServing {
  readonly getYDoc: (name: string) => Doc;
  readonly setupWSConnection: () => void;
}

interface Provider {
  once(event: "sync", listener: () => void): void;
  destroy(): void;
}

type ProviderClass = new (url: string, name: string, doc: Doc, options: object) => Provider;

const NAME = "entries";

export const yjs: Contestant = {
  durability: "not signed; only in memory when a write returns, then in LevelDB without fsync",

  async openHost(directory) {
    const { getYDoc, setupWSConnection } = requireLibrary<WebSocketServing>("y-websocket/bin/utils");
    const doc = getYDoc(NAME);
    const map = doc.getMap();
    return {
      write: async (entries) => doc.transact(() => entries.forEach(({ key, value }) => map.set(key, value))),
      flush: saveUpdates(doc, open(directory)),
      async serve() {
        const { sockets, address } = await listenForWebSockets();
        sockets.on("connection", setupWSConnection);
        return { address, id: NAME };
      },
    };
  },

  async openGuest(directory) {
    const { WebsocketProvider } = requireLibrary<{ WebsocketProvider: ProviderClass }>("y-websocket");
    const options = { WebSocketPolyfill: requireLibrary("ws"), disableBc: true };
    const persistence = open(directory);
    const doc = await persistence.getYDoc(NAME);
    const flush = saveUpdates(doc, persistence);
    return {
      async fetch({ address, id }) {
        const provider = new WebsocketProvider(address, id, doc, options);
        await new Promise<void>((resolve) => provider.once("sync", resolve));
        await flush();
        provider.destroy();
      },
      close: () => persistence.destroy(),
    };
  },

  async *readBack(directory) {
    const persistence = open(directory);
    for (const [key, value] of (await persistence.getYDoc(NAME)).getMap()) yield { key, value };
    await persistence.destroy();
  },
};

function open(directory: string): Persistence {
  const leveldb = requireLibrary<{ LeveldbPersistence: new (directory: string) => Persistence }>("y-leveldb");
  return new leveldb.LeveldbPersistence(directory);
}

/** Returns a function that waits until all updates so far are saved. y-leveldb saves them in order. */
function saveUpdates(doc: Doc, persistence: Persistence): () => Promise<unknown> {
  let latest: Promise<unknown> = Promise.resolve();
  doc.on("update", (update) => {
    latest = persistence.storeUpdate(NAME, update);
  });
  return () => latest;
}
