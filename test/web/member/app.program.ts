/** A page that hands an app to the test that controls it. */
import { defineApp, file, richText, setOf, table } from "../../../packages/sdk/app/src/index.ts";

const text = {
  "~standard": { version: 1, vendor: "test", validate: (value: unknown) => ({ value: String(value) }) },
} as const;

const issues = table({ title: text, labels: setOf(text), description: richText(), scan: file() });

Object.assign(globalThis, { app: defineApp({ tables: { issues } }) });
