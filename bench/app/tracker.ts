/** The schema of the page, and of the node that it joins. */
import { defineApp, table } from "@lattice/app";
import * as v from "valibot";
import { STATUSES } from "./issues.ts";

export const tracker = defineApp({
  tables: {
    issues: table({
      title: v.string(),
      status: v.picklist(STATUSES),
      priority: v.number(),
      assignee: v.string(),
      rank: v.number(),
    }),
  },
});
