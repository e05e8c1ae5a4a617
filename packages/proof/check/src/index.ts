export { checkHistory, type CheckResult, type Violation } from "./check-history.ts";
export { checkEtcdHistory } from "./etcd/check-etcd-history.ts";
export { etcdModel } from "./etcd/etcd-model.ts";
export type {
  EtcdAction,
  EtcdAnswer,
  EtcdCompare,
  EtcdEntry,
  EtcdOp,
  EtcdResult,
  EtcdTxn,
} from "./etcd/operation.ts";
export { explainViolation, violationText } from "./explain-violation.ts";
export type { Operation } from "./history.ts";
export type { Model } from "./model.ts";
export { kvModel, type KvOp, type KvResult } from "./models/kv.ts";
export { registerModel, type RegisterOp, type RegisterResult } from "./models/register.ts";
export { timelineHtml } from "./timeline/timeline-html.ts";
