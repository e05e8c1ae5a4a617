/** The versions of etcd with which Lattice is compared. */
const SERIES = ["3.4", "3.5"] as const;

export type EtcdSeries = (typeof SERIES)[number];

/** `version` is the first line of `etcd --version`. Returns undefined for any other version. */
export function seriesOf(version: string): EtcdSeries | undefined {
  return SERIES.find((series) => version.includes(` ${series}.`));
}
