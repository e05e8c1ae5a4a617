import * as rootCircles from "../root-circles.ts";

/** `#root-circles` in Node. It has no `import()`, because that takes real time, which a simulation cannot repeat. */
export function loadRootCircles(): Promise<typeof rootCircles> {
  return Promise.resolve(rootCircles);
}
