/**
 * What an operator can ask of a running keeper. `openKeeper` returns these operations, and also serves them on a socket
 * for the operator's commands. So all arguments and results are plain JSON.
 *
 * An *account* here is a customer: the teams that share a quota. The operator gives a customer *tokens*, with which
 * admins add the keeper to their teams. A token's *grant* names the account and its limits.
 */
import {
  decodeGrant,
  decodeKeeperToken,
  diskError,
  type AccountFigures,
  type BackupReport,
  type Grant,
  type KeeperAddress,
  type Limits,
  type TeamProblem,
} from "@lattice/keeper";
import { checkCalls, equalBytes, LatticeError, type CallRules } from "@lattice/model";
import type { Backend } from "./backend.ts";
import { repairAddress } from "./keeper-files.ts";
import { keptTeamOf, type KeptTeam } from "./keeper-teams.ts";
import { assertAccountName, checkedLimits } from "./keeper-token.ts";
import { problemOfKeeper, verifyOwnFiles } from "./own-files.ts";

export interface KeeperOperations {
  /** Lists the accounts that have a team, with their limits and their use. With `name`, it lists only that one. */
  accounts(name?: string): Promise<AccountFigures[]>;
  teams(): Promise<KeptTeam[]>;
  /** Overrides the limits of an account. A token that is made after this call sets them again, once it is used. */
  setLimits(account: string, limits: Partial<Limits>): Promise<void>;
  /** Stops an account's writes, newcomers and new teams. Its members can still read, remove somebody and recover. */
  suspend(account: string): Promise<void>;
  resume(account: string): Promise<void>;
  /** Deletes an account's teams, also from the backup, and voids its tokens. Resolves with the ids of the teams. */
  deleteAccount(account: string): Promise<string[]>;
  /**
   * Deletes one team. The start of its id is enough. Only a token that is made afterwards can add that team again.
   * Resolves with a list that has the full id, in the form of `deleteAccount`.
   */
  deleteTeam(account: string, id: string): Promise<string[]>;
  /** Voids one token, or all that an account has so far. Their teams stay. Resolves with the name of the account. */
  revoke(tokenOrAccount: string): Promise<string>;
  /**
   * The changes above succeed once they are in effect, even if the bucket or the backup fails. This resolves with one
   * warning for each part that only follows later. `deletedTeams` is the result of a deletion.
   */
  unfinished(account: string, deletedTeams?: readonly string[]): Promise<string[]>;
  /** Reads all files, and begins the repair of damaged teams. Resolves with an empty list if all are whole. */
  verify(): Promise<TeamProblem[]>;
  /**
   * Backs up all teams now, and keeps that as a generation: a copy that later backups do not replace. Rejects while the
   * directory lacks the backup that the keeper remembers. `isNew` begins a new one there, as on a new disk.
   */
  backUp(options?: { readonly isNew?: boolean }): Promise<BackupReport>;
}

export function operationsOf(
  backend: Backend,
  { address, directory }: { address: KeeperAddress; directory: string },
): KeeperOperations {
  const { keeper } = backend;
  const { operator } = keeper;
  const operations: KeeperOperations = {
    accounts: (name) => operator.accounts(name),
    async teams() {
      const teams: KeptTeam[] = [];
      for await (const record of operator.teams()) teams.push(keptTeamOf(record));
      return teams;
    },
    async setLimits(account, limits) {
      // The result is dropped because it has defaults, and a limit that is not given must stay as it is.
      checkedLimits(limits);
      await operator.setLimits(account, limits);
    },
    suspend: (account) => operator.setSuspended(account, true),
    resume: (account) => operator.setSuspended(account, false),
    deleteAccount: (account) => operator.delete(account),
    deleteTeam: (account, id) => operator.delete(account, id),
    async revoke(tokenOrAccount) {
      const revoked = grantOrAccountIn(tokenOrAccount, address);
      await operator.revoke(revoked);
      return revoked.account;
    },
    unfinished: (account, deletedTeams) => operator.unfinished(account, deletedTeams ?? []),
    async verify() {
      // `keeper.verify` reads only the teams. The first two steps check the keeper's own files, and repair them.
      const addressLines = await repairAddress(directory, address);
      const ownProblems = await verifyOwnFiles(directory);
      const teamProblems = await keeper.verify();
      return [...addressLines.map(problemOfKeeper), ...ownProblems, ...teamProblems];
    },
    // This asks the backend and not the keeper, because a backend with a database makes no backups, and must refuse
    // with its own advice.
    backUp: (options) => backend.backUp({ isNew: options?.isNew === true }),
  };
  return checkCalls("", withDiskErrors(operations), OPERATION_RULES);
}

function withDiskErrors(operations: KeeperOperations): KeeperOperations {
  const calls = Object.entries(operations) as [string, (...given: unknown[]) => Promise<unknown>][];
  const explaining = calls.map(([name, call]) => [
    name,
    (...given: unknown[]) => call(...given).catch((error: unknown) => Promise.reject(diskError(error))),
  ]);
  return Object.fromEntries(explaining) as KeeperOperations;
}

const ACCOUNT = "the account: string";

const OPERATION_RULES: CallRules<KeeperOperations> = {
  rejecting: {
    accounts: ["the account: string?"],
    teams: [],
    setLimits: [ACCOUNT, { quotaBytes: "number?", teamCountMax: "number?" }],
    suspend: [ACCOUNT],
    resume: [ACCOUNT],
    deleteAccount: [ACCOUNT],
    deleteTeam: [ACCOUNT, "the id of the team: string"],
    revoke: ["the token or account: string"],
    unfinished: [ACCOUNT, "the deleted teams: array?"],
    verify: [],
    backUp: [{ isNew: "boolean?" }],
  },
  throwing: {},
};

/** A text that is not a token is taken as the name of an account. */
function grantOrAccountIn(text: string, { identity }: KeeperAddress): Grant | { account: string } {
  const token = decodeKeeperToken(text);
  if (token === undefined) {
    assertAccountName(text);
    return { account: text };
  }

  // A keeper's bare address has the form of a token too, but has no grant to revoke.
  const hasGrant = token.grant.length > 0;
  if (!equalBytes(token.identity, identity) || !hasGrant)
    throw new LatticeError("invalid-argument", "this keeper has not made that token");
  return decodeGrant(token.grant);
}
