/** Writes a row in the team of the folder in its argument, closes the team while the list of teams is in use, and exits. */
import { z } from "zod";
import { defineApp, table } from "../../src/index.ts";

const tables = { counters: table({ count: z.number() }) };
const app = defineApp({ tables, account: { tables } }).on({
  folder: process.argv[2]!,
  listen: [{ host: "127.0.0.1" }],
});
await app.teams.ready();
const team = (await app.resume())!;
await team.tables.counters.upsert({ id: "runs", count: 1 });
await team.close();
process.exit();
