/** The only release whose programs the tests run, because users update from it one machine at a time. */
export const PREVIOUS_RELEASE = {
  version: "0.6.0",
  commit: "fc398c67",
  /** The packages that tests install, without `@lattice/`. */
  packages: ["app", "bindings", "cli", "create", "react", "runtime", "screens"],
} as const;

export type PreviousPackage = (typeof PREVIOUS_RELEASE.packages)[number];
