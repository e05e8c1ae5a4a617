import { retryableImport } from "@lattice/model";
import type * as circleCalls from "../circle-calls.ts";

/** `#circle-calls` in browsers. Only a page whose team has circles loads it. */
export const loadCircleCalls: () => Promise<typeof circleCalls> = retryableImport(
  () => import("../circle-calls.ts"),
);
