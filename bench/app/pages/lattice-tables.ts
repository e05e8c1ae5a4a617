import { desk } from "../../tables/desk.ts";
import type { Source } from "./run-page.ts";

Object.assign(globalThis, {
  fill: async ({ invite }: Source) => await (await desk.join(invite)).tables.tickets.count(),
});
