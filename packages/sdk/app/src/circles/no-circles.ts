/** The calls of a team whose app has no `circleTables`, and so loads none of the other code of circles. */
import { invalid } from "../schema/table-schema.ts";
import type { TeamCircles } from "./circle-types.ts";

export const NO_CIRCLES: TeamCircles = {
  circle: refuse,
  circleWith: refuse,
  circles: { getSnapshot: refuse, subscribe: refuse, ready: refuse },
  unlockCircles: refuse,
};

function refuse(): never {
  throw invalid("the app has no circles: give defineApp the option circleTables");
}
