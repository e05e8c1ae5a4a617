/** An app as release 0.4 could write it. */
import { defineApp, ref, table } from "../../../packages/sdk/app/src/index.ts";
import { text } from "./text.ts";

const tables = { columns: table({ name: text }), cards: table({ column: ref("columns"), due: text }) };

Object.assign(globalThis, { app: defineApp({ tables }) });
