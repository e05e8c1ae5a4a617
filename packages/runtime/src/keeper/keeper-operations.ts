/** What an operator can ask of a running keeper. */
import {
  decodeGrant,
  decodeKeeperToken,
  type AccountFigures,
  type BackupReport,
  type KeeperAddress,
  type Limits,
  type TeamProblem,
} from "@lattice/keeper";
import { checkOptions, equalBytes, LatticeError } from "@lattice/model";
import type { Backend } from "./backend.ts";
import { repairAddress } from "./keeper-files.ts";
import { keptTeamOf, type KeptTeam } from "./keeper-teams.ts";
import { assertAccountName, checkedLimits } from "./keeper-token.ts";
import { verifyOwnFiles } from "./own-files.ts";

export interface KeeperOperations {
  /** Those that have a team. */
  accounts(): Promise<AccountFigures[]>;
  teams(): Promise<KeptTeam[]>;
  /** They hold until the account uses a token that is made later. */
  setLimits(account: string, limits: Partial<Limits>): Promise<void>;
  /** Its members can still read, remove somebody and recover. */
  suspend(account: string): Promise<void>;
  resume(account: string): Promise<void>;
  /** Deletes its teams, also from the backup, and voids its tokens. Resolves with their ids. */
  deleteAccount(account: string): Promise<string[]>;
  /** The start of the id is enough. Only a later token adds that team again. */
  deleteTeam(account: string, id: string): Promise<string[]>;
  /** Voids one token, or all that an account has so far. Their teams stay. Resolves with the account. */
  revoke(tokenOrAccount: string): Promise<string>;
  /** Reads all files, and begins the repair of damaged teams. Resolves with nothing if all are whole. */
  verify(): Promise<TeamProblem[]>;
  /** Backs up all teams now, and keeps that as a generation. */
  backUp(): Promise<BackupReport>;
}

export function operationsOf(
  backend: Backend,
  { address, directory }: { address: KeeperAddress; directory: string },
): KeeperOperations {
  const { keeper } = backend;
  const { operator } = keeper;
  return {
    accounts: () => operator.accounts(),
    async teams() {
      const teams: KeptTeam[] = [];
      for await (const record of operator.teams()) teams.push(keptTeamOf(record));
      return teams;
    },
    async setLimits(account, limits) {
      checkOptions("setLimits", limits, { quotaBytes: "number?", teamCountMax: "number?" });
      checkedLimits(limits);
      await operator.setLimits(account, limits);
    },
    suspend: (account) => operator.setSuspended(account, true),
    resume: (account) => operator.setSuspended(account, false),
    deleteAccount: (account) => operator.delete(account),
    deleteTeam: (account, id) => operator.delete(account, id),
    async revoke(text) {
      const token = decodeKeeperToken(text);
      if (token === undefined) assertAccountName(text);
      else if (!equalBytes(token.identity, address.identity) || token.grant.length === 0)
        throw new LatticeError("invalid-argument", "this keeper has not made that token");
      const revoked = token === undefined ? { account: text } : decodeGrant(token.grant);
      await operator.revoke(revoked);
      return revoked.account;
    },
    verify: async () => [
      ...(await repairAddress(directory, address)).map((text) => ({ team: "", text })),
      ...(await verifyOwnFiles(directory)),
      ...(await keeper.verify()),
    ],
    backUp: () => backend.backUp(),
  };
}
