import { isEtcdError } from "@lattice/etcd-proto";

/**
 * Whether users or roles have changed since the caller was identified, so that it must be identified again.
 */
export function isOldRevision(error: unknown): boolean {
  return isEtcdError(error, "authOldRevision");
}
