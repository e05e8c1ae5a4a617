/** Relative to the root of the repository. */
export const REFERENCE_FILES = {
  cli: "docs/reference/cli.md",
  api: "docs/reference/api.md",
  etcdFlags: "docs/reference/etcd-flags.md",
  man: "apps/cli/man/lattice.1",
} as const;
