/** What a member has opened before it runs. */
import type { ClaimedDirectory } from "@lattice/storage";
import type { MemberIdentity } from "./claim-directory.ts";
import type { Damages } from "../../repair/damages.ts";
import type { ClusterMemberOptions } from "../options.ts";
import type { TimedMachine } from "../timed-machine.ts";
import type { Timing } from "../timing.ts";

export interface RunMemberOptions {
  readonly options: ClusterMemberOptions & Timing;
  readonly identity: MemberIdentity;
  readonly lock: ClaimedDirectory;
  /** Closed if this rejects, and when the member ends. */
  readonly machine: TimedMachine;
  readonly damages: Damages;
  /** Aborted if the member is stopped while it starts again. */
  readonly signal: AbortSignal;
}
