/**
 * The types of a device's removal from an account and all its teams: the request, the plan that follows from it, and
 * the result. A removal is a revocation in the account and in each team. It *cuts* the device's later writes: they have
 * no effect.
 */
import type { Store } from "@lattice/kernel";
import type { PubKey, Reason } from "@lattice/model";
import type { RoleOutcome, RoleRequest } from "../../members/role-steps.ts";
import type { AccountParts } from "../account-parts.ts";
import type { TeamFailure } from "../teams/team-joiner.ts";

/**
 * A cut in the past also undoes the device's admissions of other people. `keepsAdmitted` admits those again, and
 * `evictsAdmitted` accepts that they go. Without either or `force`, such a removal is refused.
 */
export interface RemovalRequest extends Pick<RoleRequest, "keepsAdmitted" | "evictsAdmitted"> {
  readonly device: PubKey;
  /**
   * Also cuts the device's writes from this time on, as after a theft. Default: the time of its earlier removal from
   * the account, so that a repetition makes the same cut in the remaining teams. Otherwise all writes so far stay.
   */
  readonly sinceMs?: number | undefined;
  /** Devices that stay in spite of `sinceMs`, although the removed one has added them. */
  readonly keep?: readonly PubKey[] | undefined;
  /** The account's recovery phrase, which is needed to remove a device that is older than this one. */
  readonly phrase?: string | undefined;
  /** A phrase that was lost and is found again. It signs in the teams in which no other key may remove the device. */
  readonly earlierPhrase?: string | undefined;
  /**
   * A phrase that the device has added, and that the account does not know, goes with it, and may be the user's only
   * one. So such a removal needs `phrase`, which shows that they have another, or this option. `force` is not enough.
   */
  readonly withoutPhrase?: boolean | undefined;
  /** Goes ahead even if writes or files may exist only on the removed device, or if other people lose their role. */
  readonly force?: boolean | undefined;
  /** Only reports what the removal would do. */
  readonly isDryRun?: boolean | undefined;
  /** A stricter dry run: each team fetches what only the device holds, and fails if it would refuse. */
  readonly isRehearsal?: boolean | undefined;
  readonly signal: AbortSignal;
}

/**
 * What the removal from the account has decided, and each team then follows. Its `keep` has all devices that the
 * account keeps.
 */
export interface RemovalPlan extends RemovalRequest {
  /** The devices that go: `device`, and then those that it has added. */
  readonly devices: readonly PubKey[];
  /** The devices that this removal has revoked in the account. It leaves out those that an earlier one has. */
  readonly revoked: readonly PubKey[];
  /** Returns the name that a device had before the removal. The cut may undo the op that has named it. */
  readonly nameOf: (device: PubKey) => string;
  readonly warnings: readonly Reason[];
}

/** The state of a removal just before the teams change. */
export interface PreparedTeams {
  readonly plan: RemovalPlan;
  /** The teams that this node could not enter. */
  readonly failures: TeamFailure[];
}

/** What all steps of a removal work with. */
export interface RemovalParts extends AccountParts {
  readonly account: Store;
  /** Previews a whole removal. */
  readonly dryRun: (request: RemovalRequest) => Promise<Removal>;
}

/** The result. A team has one entry in `teams` for each device that needed a revocation of its own there. */
export interface Removal {
  /** The names of the devices that the account loses, or has lost before. */
  readonly devices: readonly string[];
  readonly teams: readonly TeamRemoval[];
  /** These teams may still have the device. */
  readonly failures: readonly TeamFailure[];
  readonly warnings: readonly Reason[];
}

/** The removal of one device from one team. */
export interface TeamRemoval {
  readonly team: string;
  readonly root: Store;
  readonly device: PubKey;
  /** The name of the device, and then the names of those that go with it. */
  readonly names: readonly string[];
  readonly outcome: RoleOutcome;
}
