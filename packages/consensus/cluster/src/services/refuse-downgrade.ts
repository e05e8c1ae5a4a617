/**
 * Answers etcd's Downgrade call. A member cannot become an older etcd, so no version is a valid target, and
 * no downgrade is ever in progress.
 */
import { etcdserverpb, EtcdError, GrpcCode } from "@lattice/etcd-proto";

const { VALIDATE, ENABLE, CANCEL } = etcdserverpb.DowngradeRequest_DowngradeAction;
/** A semantic version. As in etcd, the patch number is optional. */
const VERSION = /^\d+\.\d+(\.\d+([-+][\w.+-]*)?)?$/;

export function refuseDowngrade({ action, version }: etcdserverpb.DowngradeRequest): EtcdError {
  if (action === CANCEL) return EtcdError.of("noInflightDowngrade");
  if (action !== VALIDATE && action !== ENABLE)
    return new EtcdError(GrpcCode.UNKNOWN, "etcdserver: unknown method");
  return EtcdError.of(
    VERSION.test(version) ? "invalidDowngradeTargetVersion" : "wrongDowngradeVersionFormat",
  );
}
