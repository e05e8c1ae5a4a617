/** The schema of the programs and of the page. */
import { defineApp, richText, table } from "@lattice/app";
import * as v from "valibot";
import { STATUSES } from "./tickets.ts";

export const desk = defineApp({
  tables: {
    tickets: table({
      title: v.string(),
      note: v.string(),
      status: v.picklist(STATUSES),
      priority: v.number(),
      assignee: v.string(),
      amount: v.number(),
      due: v.string(),
      isPaid: v.boolean(),
    }),
    pages: table({ body: richText() }),
  },
});
