import type { AccountKeepers } from "./background/account-keepers.ts";
import type { OwnAccount } from "./own-account.ts";
import type { TeamJoiner } from "./teams/team-joiner.ts";

/**
 * An *account* is an encrypted root store that lists one person's teams and devices. These are the services that its
 * operations share. `Account` creates one of each.
 */
export interface AccountParts {
  /** This node's copy of the account. */
  readonly own: OwnAccount;
  /** Gives the account to the *keepers* of its teams: the servers that store their encrypted copies. */
  readonly keepers: AccountKeepers;
  /** Brings the teams that the account lists to this device. */
  readonly joiner: TeamJoiner;
}
