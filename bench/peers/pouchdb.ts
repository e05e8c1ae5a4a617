/** PouchDB: one document per entry in LevelDB, replicated over HTTP. */
import { createServer, type RequestListener } from "node:http";
import { sep } from "node:path";
import type { Contestant } from "./contestant.ts";
import { requireLibrary } from "./libraries.ts";
import { listen } from "./loopback.ts";

interface Document {
  readonly _id: string;
  readonly value: string;
}

interface Database {
  readonly replicate: { from(url: string, options: { batch_size: number }): Promise<unknown> };
  info(): Promise<unknown>;
  bulkDocs(documents: Document[]): Promise<unknown>;
  allDocs(options: { include_docs: true }): Promise<{ rows: { doc: Document }[] }>;
  close(): Promise<void>;
}

interface PouchDb {
  new (name: string): Database;
  defaults(options: { prefix: string }): PouchDb;
}

type ExpressPouchDb = (pouchDb: PouchDb, options: object) => RequestListener;

const NAME = "entries";
/** Ten times the default, which saves requests. */
const REPLICATION_BATCH_COUNT = 1000;

export const pouchdb: Contestant = {
  durability: "not signed; in LevelDB without fsync when a write returns",

  async openHost(directory) {
    const database = await open(directory);
    const text = new TextDecoder();
    return {
      write: (entries) =>
        database.bulkDocs(entries.map(({ key, value }) => ({ _id: key, value: text.decode(value) }))),
      async serve() {
        const options = { mode: "minimumForPouchDB", inMemoryConfig: true };
        const app = requireLibrary<ExpressPouchDb>("express-pouchdb")(pouchDbIn(directory), options);
        return { address: `http://${await listen(createServer(app))}`, id: NAME };
      },
    };
  },

  async openGuest(directory) {
    const database = await open(directory);
    return {
      async fetch({ address, id }) {
        await database.replicate.from(`${address}/${id}`, { batch_size: REPLICATION_BATCH_COUNT });
      },
      close: () => database.close(),
    };
  },

  async *readBack(directory) {
    const database = await open(directory);
    const { rows } = await database.allDocs({ include_docs: true });
    for (const { doc } of rows) yield { key: doc._id, value: Buffer.from(doc.value) };
    await database.close();
  },
};

async function open(directory: string): Promise<Database> {
  const database = new (pouchDbIn(directory))(NAME);
  await database.info();
  return database;
}

function pouchDbIn(directory: string): PouchDb {
  return requireLibrary<PouchDb>("pouchdb").defaults({ prefix: directory + sep });
}
