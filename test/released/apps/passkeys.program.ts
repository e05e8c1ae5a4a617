/** An app with private tables, whose keeper the test names in `keeperToken`. */
import { defineApp, table } from "../../../packages/sdk/app/src/index.ts";
import { text } from "./text.ts";

declare const keeperToken: string;

const tables = { notes: table({ title: text }) };

Object.assign(globalThis, {
  app: defineApp({ tables, account: { tables, keeper: () => Promise.resolve(keeperToken) } }),
});
