/** An app with circles, for today's packages and for those of release 0.5, which ignore `circleTables`. */
import { defineApp, table } from "../../../packages/sdk/app/src/index.ts";
import { text } from "../apps/text.ts";

const schema = {
  tables: { events: table({ title: text }) },
  circleTables: { notes: table({ text }) },
  account: {},
};

Object.assign(globalThis, { app: defineApp(schema) });
