/** Uses an account as the manual shows it for Node, and must end by itself. */
import { z } from "zod";
import { defineApp, table } from "../src/index.ts";

const tables = { tasks: table({ title: z.string() }) };
const app = defineApp({ tables, account: { tables } }).on({ folder: "data" });
const flat = await app.create("flat");
await flat.tables.tasks.insert({ title: "a" });
await app.account.confirmPhrase((await app.account.showPhrase())!);
await app.account.export();
const all = [flat, await app.create("work"), (await app.account.open())!];
process.stdout.write(
  all
    .slice(0, 2)
    .map(({ name }) => name)
    .join(),
);
for (const each of all) await each.close();
