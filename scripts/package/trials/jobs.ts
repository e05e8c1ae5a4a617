/** The names of the jobs in trials.ts. This file imports nothing, so that listing them costs nothing. */

const IN_SOAK = [
  "npm-10",
  "npm-11",
  "npm-12",
  "git-npm-10",
  "git-npm-11",
  "git-npm-12",
  "git-pnpm",
  "libraries",
  "alone",
  "frameworks",
  "linters",
  "same-bytes",
] as const;

/** CI runs `starter`. */
export type JobName = "starter" | (typeof IN_SOAK)[number];

/** The arguments of `node scripts/package.ts` for each job of soak. */
export const PACKAGE_JOBS: Readonly<Record<string, readonly string[]>> = Object.fromEntries(
  IN_SOAK.map((name) => [name, ["--try", name]]),
);
