/** The app whose data the releases have recorded. The test names its keeper in `keeperToken`. */
import { defineApp, file, richText, setOf, table } from "../../../packages/sdk/app/src/index.ts";
import { text } from "../text-schema.ts";

declare const keeperToken: string;

const notes = table({ title: text });
const issues = table({ title: text, labels: setOf(text), description: richText(), scan: file() });

const app = defineApp({
  tables: { issues, notes },
  circleTables: { messages: table({ title: text }, { write: "writers" }) },
  account: { tables: { diary: notes }, keeper: () => Promise.resolve(keeperToken) },
});

Object.assign(globalThis, { app });
