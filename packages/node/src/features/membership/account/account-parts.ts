import type { AccountKeepers } from "./background/account-keepers.ts";
import type { OwnAccount } from "./own-account.ts";
import type { TeamJoiner } from "./teams/team-joiner.ts";

/** The services that all operations of an account share. `Account` creates one of each. */
export interface AccountParts {
  /** This node's copy of the account. */
  readonly own: OwnAccount;
  /** Gives the account to the keepers of its teams. */
  readonly keepers: AccountKeepers;
  /** Brings the teams that the account lists to this device. */
  readonly joiner: TeamJoiner;
}
