/**
 * Finds commands and flags of `lattice` in texts that programs and pages show too. Such a text gives `advice`
 * instead, and each edge has its own words for that.
 */

/** A command in quotes or parentheses, or a flag in a sentence. A flag that stands alone is an argument for another program. */
const COMMAND =
  /"(?:lattice|store|peer|node|debug|cluster) [^"]*"?|\((?:lattice|store|peer|node) [a-z-]+\)|(?<!\bwsl)[ "(]--[a-z][a-z-]*/;

/**
 * These may name commands:
 * - the table of the library for pages, which is an edge
 * - the refusals of a join, which travel as text
 * - the cluster: its members and their tools run only as `lattice cluster`, so every reader has that command
 * - the simulator and the testkit, which run commands of their own
 * - a style sheet, whose variables look like flags
 */
const EXEMPT =
  /^packages\/(sdk\/browser\/src\/wording\.ts$|sync\/src\/refusal-wording\.ts$|consensus\/|wire\/grpc-front\/|proof\/(sim\/|testkit\/|check\/src\/timeline\/style\.ts$))/;

/** `file` is a source file of the product, relative to the workspace. `strings` are its literals. */
export function findCommandNames(file: string, strings: readonly string[]): string[] {
  if (!file.startsWith("packages/") || EXEMPT.test(file)) return [];
  return strings
    .flatMap((text) => COMMAND.exec(text) ?? [])
    .map((name) => `names ${name.trim()} of the command line; use advice() of @lattice/model`);
}
