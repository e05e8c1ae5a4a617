import { Dexie } from "dexie";
import { inBatches } from "../../tables/tickets.ts";
import type { Source } from "./run-page.ts";

const database = new Dexie("tickets");
database.version(1).stores({ tickets: "id, status, assignee, due" });
const tickets = database.table("tickets");

async function fill({ count }: Source): Promise<number> {
  for (const batch of inBatches(count, 5_000)) await tickets.bulkAdd(batch);
  return await tickets.count();
}

Object.assign(globalThis, { fill });
