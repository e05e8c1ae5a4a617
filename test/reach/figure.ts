/** `pnpm reach` runs the tests one at a time and at full size, so that their figures mean something. */
export const IS_MEASURING = process.env["LATTICE_FIGURES"] === "1";

export function figure(what: string, value: string): void {
  if (IS_MEASURING) process.stdout.write(`\n${what}: ${value}\n`);
}

/** Returns a function that reports the time from now on. */
export function stopwatch(): (what: string) => void {
  const startMs = performance.now();
  return (what) => figure(what, `${((performance.now() - startMs) / 1000).toFixed(1)} s`);
}
