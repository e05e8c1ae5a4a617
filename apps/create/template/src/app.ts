import { defineApp, table } from "@lattice/app";
import * as z from "zod/mini";
import { keeperAddress, newToken } from "./api.ts";

export const app = defineApp({
  tables: {
    tasks: table({
      title: z.string().check(z.regex(/\S/, "A task needs a title.")),
      /** The id of a person, or empty. */
      assignee: z._default(z.string(), ""),
      isDone: z._default(z.boolean(), false),
    }),
  },
  // A snapshot replaces older writes, so that the copies stay small. A team keeps the window that it began with.
  window: "30d",
  // Brings a team back onto a keeper that was restored from an older backup.
  keeperToken: newToken,
  // One phrase brings back all teams of a person. `tables` here would be private to their devices.
  account: { keeper: keeperAddress },
});
