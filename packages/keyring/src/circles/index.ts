export { RootCircles } from "./root-circles.ts";
export type { SealedCircle } from "./sealed-circle.ts";
