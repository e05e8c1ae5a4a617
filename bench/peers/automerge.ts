/**
 * Automerge-repo: one document, saved in files and synced over a WebSocket. The values are bytes, because a
 * string would be collaborative text with one operation per character.
 */
import type { EventEmitter } from "node:events";
import type { Contestant } from "./contestant.ts";
import { importLibrary } from "./libraries.ts";
import { listenForWebSockets } from "./loopback.ts";

type Doc = Record<string, Uint8Array>;

interface Handle {
  readonly url: string;
  doc(): Doc;
  change(edit: (doc: Doc) => void): void;
  once(event: "change", listener: () => void): void;
}

interface Repo {
  readonly networkSubsystem: { addNetworkAdapter(adapter: object): void };
  create(): Handle;
  find(url: string): Promise<Handle>;
  flush(): Promise<void>;
  shutdown(): Promise<void>;
}

interface WebSocketAdapters {
  readonly WebSocketServerAdapter: new (sockets: EventEmitter, keepAliveMs: number) => object;
  readonly WebSocketClientAdapter: new (url: string) => object;
}

const WEB_SOCKET_ADAPTERS = "@automerge/automerge-repo-network-websocket";
/** By default the server drops a client that is busy for five seconds. */
const KEEP_ALIVE_MS = 600_000;

export const automerge: Contestant = {
  durability: "not signed; only in memory when a write returns, then in files without fsync",

  async openHost(directory) {
    const { WebSocketServerAdapter } = await importLibrary<WebSocketAdapters>(WEB_SOCKET_ADAPTERS);
    const repo = await open(directory);
    const handle = repo.create();
    return {
      write: async (entries) =>
        handle.change((doc) => entries.forEach(({ key, value }) => (doc[key] = value))),
      flush: () => repo.flush(),
      async serve() {
        const { sockets, address } = await listenForWebSockets();
        repo.networkSubsystem.addNetworkAdapter(new WebSocketServerAdapter(sockets, KEEP_ALIVE_MS));
        return { address, id: handle.url };
      },
    };
  },

  async openGuest(directory) {
    const { WebSocketClientAdapter } = await importLibrary<WebSocketAdapters>(WEB_SOCKET_ADAPTERS);
    const repo = await open(directory);
    return {
      async fetch({ address, id, count }) {
        repo.networkSubsystem.addNetworkAdapter(new WebSocketClientAdapter(address));
        const handle = await repo.find(id);
        while (Object.keys(handle.doc()).length < count) {
          await new Promise<void>((resolve) => handle.once("change", resolve));
        }
        await repo.flush();
      },
      close: () => repo.shutdown(),
    };
  },

  async *readBack(directory, { id }) {
    const handle = await (await open(directory)).find(id);
    for (const [key, value] of Object.entries(handle.doc())) yield { key, value };
  },
};

async function open(directory: string): Promise<Repo> {
  const core = await importLibrary<{ Repo: new (options: object) => Repo }>("@automerge/automerge-repo");
  const files = await importLibrary<{ NodeFSStorageAdapter: new (directory: string) => object }>(
    "@automerge/automerge-repo-storage-nodefs",
  );
  return new core.Repo({ storage: new files.NodeFSStorageAdapter(directory), network: [] });
}
