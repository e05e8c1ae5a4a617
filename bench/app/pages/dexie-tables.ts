import { Dexie } from "dexie";
import { LIST_COUNT } from "../../tables/tickets.ts";
import { runTables } from "./run-tables.ts";

const database = new Dexie("tickets");
database.version(1).stores({ tickets: "id, [status+due], assignee, due" });
const tickets = database.table("tickets");

runTables({
  async fill({ batches }) {
    for (const batch of batches) await tickets.bulkAdd(batch);
    return await tickets.count();
  },
  list: () => tickets.where("[status+due]").between(["open", "0"], ["open", "9"]).limit(LIST_COUNT).toArray(),
});
