import { defineApp, table } from "@lattice/app";
import { z } from "zod";

export const app = defineApp({
  tables: { todos: table({ title: z.string().min(1), isDone: z.boolean().default(false) }) },
});
