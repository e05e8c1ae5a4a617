/** Uses an account as the manual shows it for Node, and must end by itself. */
import { z } from "zod";
import { defineApp, table } from "../src/index.ts";

const tables = { tasks: table({ title: z.string() }) };
const app = defineApp({ tables, account: { tables } }).on({ folder: "data" });
const flat = await app.create("flat");
await flat.tables.tasks.insert({ title: "a" });
await app.account.confirmPhrase((await app.account.showPhrase())!);
await app.account.export();
const work = await app.create("work");
for (const each of [flat, work, (await app.account.open())!]) await each.close();
process.stdout.write(`${flat.name},${work.name}`);
