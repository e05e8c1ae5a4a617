/** SQLite-wasm with `opfs-sahpool`, its fastest storage, which works only in a worker. */
import initialize, { type Database } from "@sqlite.org/sqlite-wasm";
import { CREATE, INSERT, SELECT_LIST, valuesOf } from "../../tables/sql.ts";
import type { Ticket } from "../../tables/tickets.ts";

declare function postMessage(message: unknown): void;
declare function addEventListener(
  type: "message",
  listener: (event: { data: Ticket[][] | "list" }) => unknown,
): void;

const opened = open();

addEventListener("message", async ({ data }) => {
  const database = await opened;
  postMessage(data === "list" ? database.selectObjects(SELECT_LIST) : fill(database, data));
});

async function open(): Promise<Database> {
  const pool = await (await initialize()).installOpfsSAHPoolVfs({});
  const database = new pool.OpfsSAHPoolDb("/tickets.db");
  database.exec(CREATE);
  return database;
}

function fill(database: Database, batches: readonly Ticket[][]): unknown {
  const insert = database.prepare(INSERT);
  for (const batch of batches)
    database.transaction(() => batch.forEach((each) => insert.bind(valuesOf(each)).stepReset()));
  insert.finalize();
  return database.selectValue("select count(*) from tickets");
}
