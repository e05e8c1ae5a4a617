import { desk, LIST, type Desk } from "../../tables/desk.ts";
import { runTables } from "./run-tables.ts";

let team: Desk | undefined;

runTables({
  async fill({ invite }) {
    team = await desk.join(invite);
    return await team.tables.tickets.count();
  },
  async list() {
    team ??= await desk.resume({ store: "desk" });
    const query = team!.tables.tickets.query(LIST);
    // A page saves only the queries that are in use.
    query.subscribe(() => undefined);
    return await query.ready();
  },
});

Object.assign(globalThis, {
  // A join needs no rows to import.
  prepare: () => undefined,
  joinOther: async (invite: string) => void (await desk.join(invite)),
});
