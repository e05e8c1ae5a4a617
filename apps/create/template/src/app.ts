import { defineApp, table } from "@lattice/app";
import { z } from "zod";

export const app = defineApp({
  tables: {
    tasks: table({
      title: z.string().min(1, "A task needs a title."),
      isDone: z.boolean().default(false),
    }),
  },
});
