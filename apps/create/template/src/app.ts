import { defineApp, table } from "@lattice/app";
import { z } from "zod";

export const app = defineApp({
  tables: {
    tasks: table({
      title: z.string().min(1, "A task needs a title."),
      isDone: z.boolean().default(false),
    }),
  },
  // A snapshot replaces older writes, so that the copies stay small. A team keeps the window that it began with.
  window: "30d",
});
