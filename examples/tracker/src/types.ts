import { defineJsonStore } from "@lattice/app/store";
import { z } from "zod";

/** How often each issue was opened. As rows, views would fill the activity, and Undo would take them back. */
export const views = defineJsonStore({
  type: "tracker:views",
  op: z.object({ issue: z.string() }),
  apply: (state, { issue }) => state.set(issue, (state.get(issue) ?? 0) + 1),
  read: (state): Record<string, number> => Object.fromEntries(state.entries()),
});
