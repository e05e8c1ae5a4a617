import type { EtcdError } from "@lattice/etcd-proto";

/** The result of a request: its response without a header, or an error. */
export type Outcome = Done | EtcdError;

export interface Done {
  /** The revision of the keys right after the request. */
  readonly revision: number;
  /** The etcd message that belongs to the kind of the request. */
  readonly response: object;
}
