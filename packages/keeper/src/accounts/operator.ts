/** What an operator can do with the accounts of a running keeper (keepers.md). Service. */
import { LatticeError } from "@lattice/model";
import type { Fleet } from "../fleet/fleet.ts";
import type { TeamsOptions } from "../teams.ts";
import type { Limits, Terms } from "./customers.ts";
import type { Grant } from "./grant.ts";
import type { AccountFigures } from "./registry.ts";

export class Operator {
  readonly #fleet: Fleet;
  readonly #options: TeamsOptions;

  constructor(fleet: Fleet, options: TeamsOptions) {
    this.#fleet = fleet;
    this.#options = options;
  }

  /** Those that have a team, or the one of them with this name. */
  accounts(name?: string): Promise<AccountFigures[]> {
    return this.#fleet.accounts(name);
  }

  teams(): ReturnType<Fleet["teams"]> {
    return this.#fleet.teams();
  }

  async setLimits(account: string, given: Partial<Limits>): Promise<void> {
    const known = await this.#find(account);
    const { quotaBytes = known.quotaBytes, teamCountMax = known.teamCountMax } = given;
    await this.#change(account, "limits set", () => ({
      limits: { quotaBytes, teamCountMax, issuedMs: this.#nowMs },
    }));
  }

  async setSuspended(account: string, isSuspended: boolean): Promise<void> {
    const hasTeam = (await this.#fleet.accounts(account)).length > 0;
    await this.#change(account, isSuspended ? "account suspended" : "account resumed", (terms) => {
      if (!hasTeam && (isSuspended || terms.isSuspended !== true)) throw unknownAccount(account);
      return { isSuspended };
    });
  }

  /** Without `issuedMs`, all tokens that the account has so far. Their teams stay. */
  revoke({ account, issuedMs }: Pick<Grant, "account"> & Partial<Pick<Grant, "issuedMs">>): Promise<void> {
    return this.#change(account, "token revoked", ({ revokedMs = [] }) =>
      issuedMs === undefined
        ? { voidedMs: this.#nowMs, revokedMs: [] }
        : { revokedMs: [...new Set([...revokedMs, issuedMs])] },
    );
  }

  /** Deletes all teams of an account and voids its tokens, or only the team whose id begins with `prefix`. Returns their ids. */
  async delete(account: string, prefix?: string): Promise<string[]> {
    await this.#find(account);
    const named = await this.#teamsToDelete(account, prefix);
    if (prefix !== undefined && named.length !== 1)
      throw new LatticeError(
        "not-found",
        `the customer has ${named.length === 0 ? "no team" : "several teams"} whose id begins with "${prefix}"`,
      );
    await this.#change(account, "teams deleted", ({ deletedMs }) => ({
      deletedMs: { ...deletedMs, ...Object.fromEntries(named.map((id) => [id, this.#nowMs])) },
      ...(prefix === undefined && { voidedMs: this.#nowMs, revokedMs: [] }),
    }));
    const ids = [...new Set([...named, ...(await this.#teamsToDelete(account, prefix))])];
    for (const id of ids) await this.#fleet.call("delete", { id });
    return ids;
  }

  /** One line for each part of the last decisions about an account that is not done yet, and follows by itself. */
  async unfinished(account: string, deletedTeams: readonly string[] = []): Promise<string[]> {
    const { backup } = this.#options.disk;
    if (backup?.isStalled === true || backup?.isBehind === true)
      return [
        "the change is in effect, but a restore would undo it, and the backup gets it only when its disk works again: check that disk, and then back up",
      ];
    return (await this.#fleet.unfinished?.(account, deletedTeams)) ?? [];
  }

  /** A guest stays with the teams of other customers, unless it is named. */
  async #teamsToDelete(account: string, prefix: string | undefined): Promise<string[]> {
    const ids: string[] = [];
    for await (const { id, isGuest } of this.#fleet.teams(account, prefix)) {
      const hosts = prefix === undefined && isGuest === true ? await this.#fleet.hostsOf(id) : [];
      if (hosts.every(({ grant }) => grant.account === account)) ids.push(id);
    }
    return ids;
  }

  async #change(account: string, what: string, changes: (terms: Terms) => Partial<Terms>): Promise<void> {
    await this.#fleet.changeTerms(account, (terms) => ({ ...terms, ...changes(terms) }));
    this.#options.log?.("info", what, { account });
  }

  async #find(account: string): Promise<AccountFigures> {
    const [found] = await this.#fleet.accounts(account);
    if (found === undefined) throw unknownAccount(account);
    return found;
  }

  get #nowMs(): number {
    return Math.floor(this.#options.clock.now());
  }
}

function unknownAccount(account: string): LatticeError {
  return new LatticeError("not-found", `no team belongs to the customer "${account}"`);
}
