/** The code for circles that seam.ts loads on first use, by the name of each method. */
import type * as v1 from "../gen/lattice/rows/v1/rows.ts";
import { clearCircle, deleteHiddenInCircles } from "./all-circles.ts";
import { followAccess } from "./follow-access.ts";
import { restoreInCircles, revertInCircles } from "./past-in-circles.ts";
import { activityInCircles, countInCircles, dumpInCircles, trashInCircles } from "./queries-in-circles.ts";
import { ownCircle, readForPeople } from "./read-for-people.ts";
import { sealedValuesOf } from "./sealed-value.ts";
import {
  changesInCircles,
  followInCircles,
  orphansInCircles,
  summaryInCircles,
} from "./streams-in-circles.ts";
import { writeInCircles } from "./write-in-circles.ts";

export interface RowsInCircles {
  readonly write: typeof writeInCircles;
  readonly deleteHidden: typeof deleteHiddenInCircles;
  readonly clearCircle: typeof clearCircle;
  readonly count: typeof countInCircles<v1.CountRequest>;
  readonly countRelated: typeof countInCircles<v1.TotalsRequest>;
  readonly dump: typeof dumpInCircles;
  readonly trash: typeof trashInCircles;
  readonly activity: typeof activityInCircles;
  readonly follow: typeof followInCircles;
  readonly followOrphans: typeof orphansInCircles;
  readonly followTotals: typeof summaryInCircles<v1.TotalsRequest, v1.TotalsEvent>;
  readonly followUnread: typeof summaryInCircles<v1.UnreadRequest, v1.UnreadEvent>;
  readonly changes: typeof changesInCircles;
  readonly followAccess: typeof followAccess;
  readonly readForPeople: typeof readForPeople;
  readonly ownCircle: typeof ownCircle;
  readonly restore: typeof restoreInCircles;
  readonly revert: typeof revertInCircles;
  readonly sealedValuesOf: typeof sealedValuesOf;
}

export const rowsInCircles: RowsInCircles = {
  write: writeInCircles,
  deleteHidden: deleteHiddenInCircles,
  clearCircle,
  count: countInCircles,
  countRelated: countInCircles,
  dump: dumpInCircles,
  trash: trashInCircles,
  activity: activityInCircles,
  follow: followInCircles,
  followOrphans: orphansInCircles,
  followTotals: summaryInCircles,
  followUnread: summaryInCircles,
  changes: changesInCircles,
  followAccess,
  readForPeople,
  ownCircle,
  restore: restoreInCircles,
  revert: revertInCircles,
  sealedValuesOf,
};
