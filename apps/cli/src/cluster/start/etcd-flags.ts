/** The flags of etcd 3.4 to 3.7, and what a member does with each. Help and reference come from this table. */

/** Why a flag is refused, and the values that ask for nothing. An empty value never asks for anything. */
interface Refusal {
  readonly support: "refused";
  readonly text: string;
  readonly harmless?: readonly string[];
}

type Support = { readonly support: "honoured" | "ignored"; readonly text: string } | Refusal;

export type EtcdFlag = Support & {
  readonly name: string;
  /** Name of the value in help; undefined for a switch. */
  readonly value: string | undefined;
};

/** Each flag is written as `name` for a switch, or `name VALUE`. */
function flags(support: Support, ...usages: readonly string[]): EtcdFlag[] {
  return usages.map((usage) => {
    const [name, value] = usage.split(" ");
    return { ...support, name: name!, value };
  });
}

function honoured(usage: string, text: string): EtcdFlag[] {
  return flags({ support: "honoured", text }, usage);
}

function ignored(text: string, ...usages: readonly string[]): EtcdFlag[] {
  return flags({ support: "ignored", text }, ...usages);
}

function refused(why: Omit<Refusal, "support">, ...usages: readonly string[]): EtcdFlag[] {
  return flags({ support: "refused", ...why }, ...usages);
}

export const ETCD_FLAGS: readonly EtcdFlag[] = [
  honoured("name NAME", "name of this member (default)"),
  honoured("data-dir DIR", "data directory (NAME.etcd)"),
  honoured("config-file FILE", "read these settings from a YAML file instead of flags and variables"),
  honoured("version", "print the version of etcd whose API this is"),
  honoured(
    "listen-client-urls URL,…",
    "http, https, unix or unixs addresses for clients (http://localhost:2379)",
  ),
  honoured(
    "listen-client-http-urls URL,…",
    "more addresses for clients; all of them serve both gRPC and HTTP",
  ),
  honoured("listen-metrics-urls URL,…", "addresses that serve only health and metrics"),
  honoured("cors ORIGIN,…", "web pages that may send HTTP requests, or * for all (none)"),
  honoured("host-whitelist HOST,…", "hosts that HTTP requests without TLS may name (all)"),
  honoured("listen-peer-urls URL,…", "http or https addresses for other members (http://localhost:2380)"),
  honoured("advertise-client-urls URL,…", "addresses that clients use (those it listens on)"),
  honoured("initial-advertise-peer-urls URL,…", "addresses that members use (its own in --initial-cluster)"),
  honoured(
    "initial-cluster NAME=URL,…",
    "members of a new cluster, or of one that has moved (only this member)",
  ),
  honoured("initial-cluster-state STATE", "new, or existing to join after member add (new)"),
  honoured("initial-cluster-token TEXT", "distinguishes new clusters with the same addresses (etcd-cluster)"),
  honoured("force-new-cluster", "continue as the only member, after a majority was lost for good"),
  honoured("heartbeat-interval MS", "time between heartbeats of the leader (100)"),
  honoured("election-timeout MS", "leader silence before a new election (1000)"),
  honoured("snapshot-count N", "entries between snapshots (10000)"),
  honoured("snapshot-catchup-entries N", "entries that stay for followers that are behind (5000)"),
  honoured(
    "quota-backend-bytes N",
    "size limit of the state; 0 is the default, below 0 turns it off (2 GiB)",
  ),
  honoured(
    "max-request-bytes N",
    "size limit of a write, up to 31 MiB; one value stays below 2 MiB (1.5 MiB)",
  ),
  honoured("enable-grpc-gateway", "serve the JSON gateway; =false turns it off (true)"),
  honoured("max-concurrent-streams N", "calls at a time on one connection (half of what the heap allows)"),
  honoured("max-txn-ops N", "operations in a transaction; nesting stays limited to 128 levels (128)"),
  honoured("max-learners N", "learners in the cluster (1)"),
  honoured("watch-progress-notify-interval DURATION", "time between progress reports of idle watches (10m)"),
  honoured("auto-compaction-mode MODE", "periodic or revision (periodic)"),
  honoured("auto-compaction-retention AMOUNT", "history to keep: hours, a duration or revisions (0: all)"),
  honoured("corrupt-check-time DURATION", "time between comparisons of the members' data (1h)"),
  honoured("experimental-initial-corrupt-check", "serve clients only after the comparison at the start"),
  honoured("experimental-compact-hash-check-enabled", "also compare the members' data after compactions"),
  honoured("compact-hash-check-time DURATION", "shortest time between those comparisons (1m)"),
  honoured(
    "feature-gates NAME=BOOL,…",
    "InitialCorruptCheck and CompactHashCheck; the others have no effect",
  ),
  honoured("auth-token KIND", "simple, or jwt,sign-method=…,priv-key=…,pub-key=…,ttl=… (simple)"),
  honoured(
    "auth-token-ttl SECONDS",
    "lifetime of a simple token after its last use, or of a JWT without ttl (300)",
  ),
  honoured(
    "bcrypt-cost N",
    "effort of hashing a new password, 4 to 12; each step doubles time and memory (10)",
  ),
  honoured("cert-file FILE", "server certificate for clients"),
  honoured("key-file FILE", "private key of that certificate"),
  honoured("trusted-ca-file FILE", "CA of client certificates, which are then required"),
  honoured("client-cert-auth", "require client certificates, and take their common names as users"),
  honoured("client-cert-allowed-hostname NAME,…", "accept only client certificates for one of these hosts"),
  honoured("auto-tls", "create a self-signed certificate for clients at each start"),
  honoured("peer-cert-file FILE", "certificate for connections between members"),
  honoured("peer-key-file FILE", "private key of that certificate"),
  honoured("peer-client-cert-file FILE", "another certificate for connections that this member opens"),
  honoured("peer-client-key-file FILE", "private key of that certificate"),
  honoured("peer-trusted-ca-file FILE", "CA of member certificates"),
  honoured("peer-client-cert-auth", "require member certificates; always on with --peer-trusted-ca-file"),
  honoured("peer-cert-allowed-cn NAME,…", "accept only member certificates with one of these common names"),
  honoured("peer-cert-allowed-hostname NAME,…", "accept only member certificates for one of these hosts"),
  honoured("peer-auto-tls", "encrypt between members with self-signed certificates, which nobody verifies"),
  honoured("cipher-suites NAME,…", "cipher suites for TLS 1.2, by their IANA names"),
  honoured("tls-min-version VERSION", "TLS1.2 or TLS1.3 (TLS1.2)"),
  honoured("tls-max-version VERSION", "TLS1.2 or TLS1.3 (TLS1.3)"),
  honoured("log-level LEVEL", "debug, info, warn, error, panic or fatal (info)"),
  honoured("log-format FORMAT", "json or console (console)"),
  honoured("log-outputs TARGET,…", "stderr, stdout or files; default and systemd/journal mean stderr"),
  honoured(
    "warning-apply-duration DURATION",
    "warn if applying requests or reading keys takes longer (100ms)",
  ),
  honoured("warning-unary-request-duration DURATION", "warn if a request takes longer (300ms)"),
  ignored("the duration of requests is always measured", "metrics DETAIL"),
  ignored("the log is always in the data directory", "wal-dir DIR"),
  ignored(
    "these tune etcd's storage",
    ...[
      "max-snapshots N",
      "max-wals N",
      "backend-bbolt-freelist-type TYPE",
      "backend-batch-interval DURATION",
    ],
    ...[
      "backend-batch-limit N",
      "compaction-batch-limit N",
      "compaction-sleep-interval DURATION",
      "memory-mlock",
    ],
    ...["bootstrap-defrag-threshold-megabytes N", "experimental-txn-mode-write-with-shared-buffer"],
    "experimental-stop-grpc-service-on-defrag",
  ),
  ignored("writes are always flushed to disk", "unsafe-no-fsync"),
  ignored(
    "these tune etcd's connections",
    ...["grpc-keepalive-min-time DURATION", "grpc-keepalive-interval DURATION"],
    ...["grpc-keepalive-timeout DURATION", "socket-reuse-port", "socket-reuse-address"],
    ...["raft-read-timeout DURATION", "raft-write-timeout DURATION", "experimental-set-member-localaddr"],
  ),
  ignored(
    "these tune etcd's elections and upgrades",
    ...["initial-election-tick-advance", "downgrade-check-time DURATION", "v2-deprecation PHASE"],
  ),
  ignored(
    "these are always on",
    ...["pre-vote", "strict-reconfig-check"],
    ...["experimental-enable-lease-checkpoint", "experimental-enable-lease-checkpoint-persist"],
  ),
  ignored(
    "the JSON gateway needs no certificate of its own",
    "client-cert-file FILE",
    "client-key-file FILE",
  ),
  ignored("self-signed certificates do not expire", "self-signed-cert-validity YEARS"),
  ignored(
    "a member's certificate is never compared with the address that it connects from",
    "peer-skip-client-san-verification",
  ),
  ignored(
    "these tune etcd's logs, profiles and traces",
    ...[
      "logger NAME",
      "debug",
      "log-package-levels LEVELS",
      "enable-log-rotation",
      "log-rotation-config-json JSON",
    ],
    ...["disable-log-sampling", "enable-pprof"],
    ...["enable-distributed-tracing", "distributed-tracing-address ADDRESS"],
    ...["distributed-tracing-service-name NAME", "distributed-tracing-instance-id ID"],
    "distributed-tracing-sampling-rate N",
  ),
  ignored(
    "these tune discovery and the v2 proxy, which are refused",
    ...["discovery-fallback MODE", "discovery-proxy URL", "discovery-srv-name NAME"],
    ...["discovery-dial-timeout DURATION", "discovery-request-timeout DURATION"],
    ...["discovery-keepalive-time DURATION", "discovery-keepalive-timeout DURATION"],
    ...["discovery-insecure-transport", "discovery-insecure-skip-tls-verify", "discovery-cert FILE"],
    ...["discovery-key FILE", "discovery-cacert FILE", "discovery-user NAME", "discovery-password TEXT"],
    ...["proxy-failure-wait MS", "proxy-refresh-interval MS", "proxy-dial-timeout MS"],
    ...["proxy-write-timeout MS", "proxy-read-timeout MS"],
  ),
  refused(
    { text: "list the members in --initial-cluster instead" },
    ...["discovery URL", "discovery-srv DOMAIN", "discovery-endpoints URL,…", "discovery-token TEXT"],
  ),
  refused(
    { text: "there is no v2 API; remove the setting once all clients use v3", harmless: ["off"] },
    ...["enable-v2", "experimental-enable-v2v3 PREFIX", "proxy MODE"],
  ),
  refused(
    { text: "revoked certificates would be accepted; replace the CA instead" },
    ...["client-crl-file FILE", "peer-crl-file FILE"],
  ),
].flat();

/** Flags that also exist with `experimental-` before their name, in older versions. */
export const ONCE_EXPERIMENTAL: ReadonlySet<string> = new Set([
  ...[
    "watch-progress-notify-interval",
    "snapshot-catchup-entries",
    "max-learners",
    "backend-bbolt-freelist-type",
  ],
  ...[
    "compaction-batch-limit",
    "compaction-sleep-interval",
    "memory-mlock",
    "bootstrap-defrag-threshold-megabytes",
  ],
  ...[
    "downgrade-check-time",
    "corrupt-check-time",
    "compact-hash-check-time",
    "peer-skip-client-san-verification",
  ],
  ...["warning-apply-duration", "warning-unary-request-duration", "enable-distributed-tracing"],
  ...["distributed-tracing-address", "distributed-tracing-service-name", "distributed-tracing-instance-id"],
  "distributed-tracing-sampling-rate",
]);

/**
 * Switches of etcd's first versions, which it still accepts without effect. They are not variables here, because scripts
 * use names such as `ETCD_SNAPSHOT`. `--config=FILE` stays an error, because the member would start without its file.
 */
export const OBSOLETE_FLAGS: readonly string[] = [
  ...["cluster-active-size", "cluster-remove-delay", "cluster-sync-interval", "force", "max-result-buffer"],
  ...["max-retry-attempts", "peer-heartbeat-interval", "peer-election-timeout", "retry-interval"],
  ...["snapshot", "v", "vv"],
];

/** Other names of flags. The second is the key in the files of etcd 3.5 and 3.6. */
const ALIASES: ReadonlyMap<string, string> = new Map([
  ["log-output", "log-outputs"],
  ["experimental-snapshot-catch-up-entries", "snapshot-catchup-entries"],
]);

/** Other gates are refused, because they may ask for something that matters. */
export const FEATURE_GATES: readonly string[] = [
  ...[
    "AllAlpha",
    "AllBeta",
    "CompactHashCheck",
    "InitialCorruptCheck",
    "LeaseCheckpoint",
    "LeaseCheckpointPersist",
  ],
  ...["SetMemberLocalAddr", "StopGRPCServiceOnDefrag", "TxnModeWriteWithSharedBuffer"],
  ...["FastLeaseKeepAlive", "PriorityRequest"],
];

/** Finds a flag by any of its names. */
export function findEtcdFlag(name: string): EtcdFlag | undefined {
  const plain = name.replace(/^experimental-/, "");
  const wanted = ALIASES.get(name) ?? (ONCE_EXPERIMENTAL.has(plain) ? plain : name);
  return ETCD_FLAGS.find((flag) => flag.name === wanted);
}
