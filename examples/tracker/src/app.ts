import { defineApp, file, ref, richText, setOf, table, type RowOf } from "@lattice/app";
import { z } from "zod";

export const STATUSES = ["todo", "doing", "done"] as const;
export const LABELS = ["bug", "feature", "design", "urgent"] as const;

export const app = defineApp({
  tables: {
    issues: table({
      title: z.string().min(1, "An issue needs a title."),
      status: z.enum(STATUSES).default("todo"),
      labels: setOf(z.string()),
      description: richText(),
      image: file(),
    }),
    comments: table({ issue: ref("issues"), text: z.string().min(1) }),
  },
  presence: z.object({ viewing: z.string().optional() }),
  window: "30d",
});

export type Issue = RowOf<typeof app, "issues">;
