/** The options of a member. */
import type { TlsOptions } from "@lattice/grpc-front";
import type { PeerCredentials } from "@lattice/raft-net";
import type { StoreType } from "@lattice/store";
import type { HttpAccess } from "../http/access.ts";

export interface ClientEndpoint {
  readonly host: string;
  /** 0 chooses a free port. */
  readonly port: number;
  readonly tls?: TlsOptions | undefined;
  /** The URLs (`http://HOST:PORT`) at which clients reach the member, if they differ from host and port. */
  readonly advertise?: readonly string[] | undefined;
}

export interface PeerEndpoint {
  readonly host: string;
  readonly port: number;
  readonly tls?: PeerCredentials | undefined;
  /** The address (`HOST:PORT` or a URL) at which other members reach it, if it differs from host and port. */
  readonly advertise?: string | undefined;
}

/** The initial members of a new cluster. All of them must be started with the same value. */
export interface InitialCluster {
  /** Peer addresses (`HOST:PORT` or a URL) by member name. */
  readonly members: Readonly<Record<string, string>>;
  /** Distinguishes clusters that use the same addresses at different times. */
  readonly token?: string | undefined;
}

export type LogLevel = "info" | "warn" | "error";
export type Log = (level: LogLevel, text: string) => void;

export interface ClusterMemberOptions {
  readonly name: string;
  /** Created if it does not exist. */
  readonly dataDirectory: string;
  readonly client: ClientEndpoint;
  readonly peer: PeerEndpoint;
  /**
   * A new directory needs either `initial` or `join`. For an existing one, `initial` is compared with its
   * contents.
   */
  readonly initial?: InitialCluster | undefined;
  /** Peer addresses of the cluster to join. The member must have been added to it first. */
  readonly join?: readonly string[] | undefined;
  /** After this many entries, the state is checkpointed and the log truncated. */
  readonly snapshotCount?: number | undefined;
  /** The number of older entries to keep for members that are slightly behind. */
  readonly tailCount?: number | undefined;
  readonly quotaBytes?: number | undefined;
  /** Store types that the cluster can hold beside its keys. All members must use the same code for them. */
  readonly storeTypes?: readonly StoreType[] | undefined;
  /** Stores to create if they do not exist: store types by name. */
  readonly stores?: Readonly<Record<string, string>> | undefined;
  /** The release of the program that runs the member, shown in its status. */
  readonly release?: string | undefined;
  /** The highest cluster version that this member can apply. Default: that of this release. For tests. */
  readonly supportedVersion?: number | undefined;
  readonly electionTimeoutMs?: number | undefined;
  readonly heartbeatMs?: number | undefined;
  /**
   * Lets the leader answer reads without asking the others. `driftMax` is the fraction by which one member's clock may
   * run faster than another's. Default: off.
   */
  readonly leaseReads?: { readonly driftMax: number } | undefined;
  /**
   * Base-2 logarithm of the cost of hashing a password, like etcd's `--bcrypt-cost`. Applies to passwords
   * that are set from now on.
   */
  readonly passwordCost?: number | undefined;
  /** The hosts and origins that requests other than gRPC may name. */
  readonly httpAccess?: HttpAccess | undefined;
  /** The gRPC server: our own, or one based on `node:http2` (`native`). Default: `own`. */
  readonly frontKind?: "own" | "native" | undefined;
  readonly log?: Log | undefined;
}
