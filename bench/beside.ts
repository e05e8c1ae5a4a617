/** Another version to measure in turns with this one. `BENCH_BESIDE` names its built checkout. */
import { resolve } from "node:path";
import { rate, report } from "./report.ts";

/** Returns the path of a file in that checkout; undefined if there is none. */
export function beside(file: string): string | undefined {
  const checkout = process.env["BENCH_BESIDE"];
  return checkout ? resolve(checkout, file) : undefined;
}

/** The built command of that checkout. */
export function commandBeside(): string | undefined {
  return beside("apps/cli/dist/lattice.js");
}

export function reportBeside(own: number, other: number): void {
  report("  the other version; this one in comparison", `${rate(other)}; ${(own / other).toFixed(2)} ×`, "-");
}
