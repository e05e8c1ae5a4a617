import { retryableImport } from "@lattice/model";
import type * as rootCircles from "../root-circles.ts";

/** `#root-circles` in browsers. Most teams have no circles, so a page loads their code on first use. */
export const loadRootCircles: () => Promise<typeof rootCircles> = retryableImport(
  () => import("../root-circles.ts"),
);
