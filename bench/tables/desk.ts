/** The schema of the programs and of the page. */
import { defineApp, richText, table, type Team } from "@lattice/app";
import * as v from "valibot";
import { LIST_COUNT, STATUSES } from "./tickets.ts";

export type Desk = Team<typeof desk.schema>;

export const LIST = { where: { status: "open" }, orderBy: "due", limit: LIST_COUNT } as const;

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
