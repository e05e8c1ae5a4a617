import type { EtcdSeries } from "./etcd-series.ts";
import type { Side } from "./side.ts";

/** Commands to run against each of the compared clusters. */
export interface Script {
  readonly name: string;
  /** The script is skipped for an older etcd, which lacks what it tests. */
  readonly since?: EtcdSeries;
  /** The cluster is new. */
  run(side: Side): Promise<void>;
}
