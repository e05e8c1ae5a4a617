import { LatticeError } from "@lattice/model/errors";

const UNIT_SECONDS: Readonly<Record<string, number>> = {
  s: 1,
  m: 60,
  h: 3_600,
  d: 86_400,
  w: 604_800,
  y: 31_536_000,
};

/** The node checks the range. */
export function windowMsOf(window: unknown): number {
  if (typeof window === "number") return window;
  const [, count, unit] = (typeof window === "string" && /^(\d+)([smhdwy])$/.exec(window)) || [];
  if (unit !== undefined) return Number(count) * UNIT_SECONDS[unit]! * 1_000;
  throw new LatticeError(
    "invalid-argument",
    'a window must be a number of milliseconds, or a text such as "90s", "12h" or "30d"',
  );
}
