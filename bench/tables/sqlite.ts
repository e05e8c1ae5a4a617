/** The peer in Node. It writes durably, but neither signs, encrypts nor syncs. */
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { apart } from "./apart.ts";
import { diskBytesOf, ownMs } from "./meters.ts";
import { assertList, measureSearches, type Searches } from "./queries.ts";
import { CREATE, INSERT, SELECT_LIST, valuesOf } from "./sql.ts";
import { makeBatches } from "./tickets.ts";

export interface SqliteFigures extends Searches {
  readonly importMs: number;
  readonly diskBytes: number;
  readonly firstQueryMs: number;
}

export const sqlite = await apart(import.meta, { measure });

async function measure({ folder, count }: { folder: string; count: number }): Promise<SqliteFigures> {
  mkdirSync(folder);
  const file = join(folder, "tickets.db");
  const importMs = await importInto(file, count);
  const diskBytes = diskBytesOf(folder);
  using database = new DatabaseSync(file);
  let ids: string[] = [];
  const firstQueryMs = await ownMs(
    () =>
      (ids = database
        .prepare(SELECT_LIST)
        .all()
        .map(({ id }) => id as string)),
  );
  const search = database.prepare("select * from tickets where note like ?");
  const searches = await measureSearches(count, (text) => search.all(`%${text}%`).length);
  assertList(ids, count);
  return { importMs, diskBytes, firstQueryMs, ...searches };
}

async function importInto(file: string, count: number): Promise<number> {
  const batches = makeBatches(count);
  using database = new DatabaseSync(file);
  database.exec(`pragma journal_mode = wal; pragma synchronous = full; ${CREATE}`);
  const insert = database.prepare(INSERT);
  return await ownMs(() => {
    for (const batch of batches) {
      database.exec("begin");
      for (const ticket of batch) insert.run(...valuesOf(ticket));
      database.exec("commit");
    }
  });
}
