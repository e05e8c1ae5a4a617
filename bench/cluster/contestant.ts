/** The clusters to compare, on loopback. */
import { join, resolve } from "node:path";
import { etcd, lattice, TestCluster, type ServerProgram } from "@lattice/testkit/clusters";

const LATTICE = join(import.meta.dirname, "../../apps/cli/dist/lattice.js");

interface Kind {
  readonly program: ServerProgram;
  readonly flags: readonly string[];
}

const kinds: Readonly<Record<string, Kind>> = {
  etcd: { program: etcd, flags: [] },
  lattice: { program: lattice(LATTICE), flags: [] },
  "lattice-native": { program: lattice(LATTICE), flags: ["--front", "native"] },
  "lattice-leases": { program: lattice(LATTICE), flags: ["--lease-reads"] },
};

export const contestantNames: readonly string[] = Object.keys(kinds);

/** Accepts a known name, or the path of another build's `lattice.js`. */
export function isContestant(name: string): boolean {
  return contestantNames.includes(name) || name.endsWith(".js");
}

export function titleOf(name: string): string {
  return name in kinds ? name : "other";
}

export interface Contestant {
  readonly name: string;
  /** Contains the data directories of the members. */
  readonly directory: string;
  readonly cluster: TestCluster;
  /** The path of its `lattice.js`. Undefined for etcd. */
  readonly entry: string | undefined;
}

export async function startContestant(name: string, directory: string, size: number): Promise<Contestant> {
  const { program, flags } = kinds[name] ?? { program: lattice(resolve(name)), flags: [] };
  const cluster = await TestCluster.start({ program, size, directory, flags });
  const entry = program === etcd ? undefined : name in kinds ? LATTICE : resolve(name);
  return { name: titleOf(name), directory, cluster, entry };
}

/** The command of a member with kubeadm's flags, which are meant for etcd 3.6. */
export function commandLikeEtcd(name: string, flags: readonly string[]): [string, ...string[]] {
  if (name === "etcd") {
    const older = (flag: string): string =>
      flag
        .replace("--feature-gates=InitialCorruptCheck", "--experimental-initial-corrupt-check")
        .replace("--watch-progress", "--experimental-watch-progress");
    return ["etcd", ...flags.map(older)];
  }
  const kind = kinds[name];
  const entry = kind === undefined ? resolve(name) : LATTICE;
  return [process.execPath, entry, "cluster", "start", ...flags, ...(kind?.flags ?? [])];
}
