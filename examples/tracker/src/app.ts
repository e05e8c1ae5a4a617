import {
  defineApp,
  file,
  order,
  ref,
  richText,
  setOf,
  storedAs,
  table,
  type CircleOf,
  type RowOf,
} from "@lattice/app";
import { z } from "zod";
import { savedToken, tokenForAction } from "./keeper-token.ts";
import { views } from "./types.ts";

export const LABELS = ["bug", "feature", "design", "urgent"] as const;

export const app = defineApp({
  tables: {
    columns: table({ name: z.string().min(1), rank: order() }),
    issues: table({
      title: z.string().min(1, "An issue needs a title."),
      // Older teams have this as `status`, whose values are the ids of the usual columns.
      column: storedAs("status", ref("columns", { onDelete: "cascade" })),
      rank: order(),
      labels: setOf(z.string()),
      description: richText(),
      image: file(),
    }),
    comments: table({ issue: ref("issues", { onDelete: "cascade" }), text: z.string().min(1) }),
    votes: table({ issue: ref("issues", { onDelete: "cascade" }) }, { write: "author" }),
  },
  circleTables: { messages: table({ text: z.string().min(1) }, { write: "author" }) },
  keeperToken: savedToken,
  account: { keeper: tokenForAction, tables: { notes: table({ text: z.string() }) } },
  types: [views],
  presence: z.object({ viewing: z.string().optional() }),
  window: "30d",
});

export type Issue = RowOf<typeof app, "issues">;
export type Chat = CircleOf<typeof app>;
export type Column = RowOf<typeof app, "columns">;
