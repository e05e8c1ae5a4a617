/** The flags that let a leader answer reads from its lease. */
import type { ClusterMemberOptions } from "@lattice/cluster";
import type { CommandArguments } from "../commands/command.ts";
import { UsageError } from "../errors.ts";

const DRIFT_PERCENT_DEFAULT = 10;
/** Beyond this, a lease would hardly outlast a heartbeat. */
const DRIFT_PERCENT_MAX = 50;

export function leaseReadsOf(
  args: Pick<CommandArguments, "has" | "value">,
): ClusterMemberOptions["leaseReads"] {
  const text = args.value("clock-drift");
  if (!args.has("lease-reads")) {
    if (text !== undefined) throw new UsageError("--clock-drift has no effect without --lease-reads");
    return undefined;
  }
  const percent = text === undefined ? DRIFT_PERCENT_DEFAULT : Number(/^(\d+(?:\.\d+)?)%?$/.exec(text)?.[1]);
  if (percent > 0 && percent <= DRIFT_PERCENT_MAX) return { driftMax: percent / 100 };
  throw new UsageError(
    `--clock-drift: "${text}" must be a percentage above 0 and up to ${DRIFT_PERCENT_MAX}`,
  );
}
