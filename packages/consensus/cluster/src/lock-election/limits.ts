/** TTL in seconds for locks and candidates without a lease, as in etcd. */
export const LEASE_TTL_DEFAULT = 60n;
/** How long to try to delete the claim of a caller that is gone. After that, it ends with its lease. */
export const WITHDRAWAL_MS = 5_000;
/** Watch responses buffered for a reader in this process. */
export const QUEUED_RESPONSES_MAX = 64;
