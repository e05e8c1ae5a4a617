export { findViolation } from "./find-violation.ts";
export { simulate } from "./simulate.ts";
export type { Workload } from "./workloads/workload.ts";
export { Violation } from "./violation.ts";
