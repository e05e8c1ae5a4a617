/** Loro: one map in one document. It has no storage or network, so updates go to a file, and a shallow snapshot over TCP. */
import { once } from "node:events";
import { createWriteStream } from "node:fs";
import { mkdir, readFile, writeFile } from "node:fs/promises";
import { connect, createServer } from "node:net";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import type { Contestant } from "./contestant.ts";
import { requireLibrary } from "./libraries.ts";
import { listen } from "./loopback.ts";

interface Doc {
  getMap(name: string): {
    readonly size: number;
    set(key: string, value: Uint8Array): void;
    entries(): [string, Uint8Array][];
  };
  commit(): void;
  frontiers(): unknown;
  export(mode: { mode: "shallow-snapshot"; frontiers: unknown }): Uint8Array;
  import(bytes: Uint8Array): unknown;
  subscribeLocalUpdates(listener: (update: Uint8Array) => void): unknown;
}

const NAME = "entries";

export const loro: Contestant = {
  durability:
    "not signed; only in memory when a write returns, then in a file without fsync; syncs without its history",

  async openHost(directory) {
    await mkdir(directory, { recursive: true });
    const doc = newDoc();
    const file = createWriteStream(join(directory, NAME));
    const map = doc.getMap(NAME);
    let saved: Promise<unknown> = Promise.resolve();
    const subscription = doc.subscribeLocalUpdates((update) => {
      saved = new Promise((resolve) => file.write(update, resolve));
    });
    return {
      async write(entries) {
        for (const { key, value } of entries) map.set(key, value);
        doc.commit();
      },
      // Loro ends a subscription that is collected.
      flush: () => saved.then(() => subscription),
      async serve() {
        const snapshot = doc.export({ mode: "shallow-snapshot", frontiers: doc.frontiers() });
        return { address: await listen(createServer((socket) => socket.end(snapshot))), id: NAME };
      },
    };
  },

  async openGuest(directory) {
    await mkdir(directory, { recursive: true });
    const doc = newDoc();
    return {
      async fetch({ address, count }) {
        const [host, port] = address.split(":");
        const socket = connect(Number(port), host);
        await once(socket, "connect");
        const snapshot = await buffer(socket);
        doc.import(snapshot);
        if (doc.getMap(NAME).size < count) throw new Error("the snapshot lacks entries");
        await writeFile(join(directory, NAME), snapshot);
      },
      close: async () => undefined,
    };
  },

  async *readBack(directory) {
    const doc = newDoc();
    doc.import(await readFile(join(directory, NAME)));
    for (const [key, value] of doc.getMap(NAME).entries()) yield { key, value };
  },
};

function newDoc(): Doc {
  return new (requireLibrary<{ LoroDoc: new () => Doc }>("loro-crdt").LoroDoc)();
}
