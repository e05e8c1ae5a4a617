/** The next version of that app. */
import { defineApp, order, ref, storedAs, table } from "../../../packages/sdk/app/src/index.ts";
import { text } from "./text.ts";

const tasks = table({
  column: ref("columns", { onDelete: "cascade" }),
  dueDate: storedAs("due", text),
  rank: order(),
});

Object.assign(globalThis, {
  app: defineApp({ tables: { columns: table({ name: text }), tasks: storedAs("cards", tasks) } }),
});
