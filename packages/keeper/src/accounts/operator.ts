/** What an operator can do with the accounts of a running keeper (keepers.md). Service. */
import { LatticeError } from "@lattice/model";
import type { Teams, TeamsOptions } from "../teams.ts";
import type { Limits, Terms } from "./customers.ts";
import type { Grant } from "./grant.ts";
import type { Registry } from "./registry.ts";

export interface AccountFigures extends Limits {
  readonly account: string;
  readonly teamCount: number;
  readonly usedBytes: number;
  readonly isSuspended: boolean;
}

export class Operator {
  readonly #registry: Registry;
  readonly #teams: Teams;
  readonly #options: TeamsOptions;
  #changing: Promise<unknown> = Promise.resolve();

  constructor(registry: Registry, teams: Teams, options: TeamsOptions) {
    this.#registry = registry;
    this.#teams = teams;
    this.#options = options;
  }

  /** Those that have a team. */
  accounts(): AccountFigures[] {
    return this.#registry
      .accounts()
      .map(({ grant: { account, quotaBytes, teamCountMax }, teamCount, usedBytes }) => {
        const isSuspended = this.#registry.customers.of(account).isSuspended === true;
        return { account, teamCount, teamCountMax, usedBytes, quotaBytes, isSuspended };
      });
  }

  async setLimits(account: string, given: Partial<Limits>): Promise<void> {
    const known = this.#find(account);
    const { quotaBytes = known.quotaBytes, teamCountMax = known.teamCountMax } = given;
    await this.#change(account, "limits set", () => ({
      limits: { quotaBytes, teamCountMax, issuedMs: this.#nowMs },
    }));
  }

  async setSuspended(account: string, isSuspended: boolean): Promise<void> {
    if (isSuspended || this.#registry.customers.of(account).isSuspended !== true) this.#find(account);
    await this.#change(account, isSuspended ? "account suspended" : "account resumed", () => ({
      isSuspended,
    }));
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
    this.#find(account);
    // A guest stays with the teams of other customers.
    const hasOtherHost = (id: string): boolean =>
      this.#registry.get(id)!.isGuest === true &&
      this.#registry.hostsOf(id).some(({ grant }) => grant.account !== account);
    const find = (): string[] =>
      this.#registry
        .teams()
        .filter(({ id, grant }) => grant.account === account && id.startsWith(prefix ?? ""))
        .flatMap(({ id }) => (prefix === undefined && hasOtherHost(id) ? [] : id));
    const named = find();
    if (prefix !== undefined && named.length !== 1)
      throw new LatticeError(
        "not-found",
        `the account has ${named.length === 0 ? "no team" : "several teams"} whose id begins with "${prefix}"`,
      );
    await this.#change(account, "teams deleted", ({ deletedMs }) => ({
      deletedMs: { ...deletedMs, ...Object.fromEntries(named.map((id) => [id, this.#nowMs])) },
      ...(prefix === undefined && { voidedMs: this.#nowMs, revokedMs: [] }),
    }));
    const ids = find();
    for (const id of ids)
      await this.#teams.inTurn(id, async () => {
        await this.#teams.drop(id);
        await this.#options.disk.backup?.remove(id);
      });
    return ids;
  }

  /** It takes effect once it is on disk. */
  #change(account: string, what: string, changes: (terms: Terms) => Partial<Terms>): Promise<void> {
    const { customers } = this.#registry;
    const change = async (): Promise<void> => {
      const terms = { ...customers.of(account), ...changes(customers.of(account)) };
      const others = customers.all().filter((each) => each.account !== account);
      await this.#options.disk.terms.write([...others, terms], () => {
        customers.put(terms);
        for (const team of this.#teams.open.values()) team.noteLimits();
        this.#options.log?.("info", what, { account });
      });
    };
    return (this.#changing = this.#changing.then(change, change));
  }

  #find(account: string): AccountFigures {
    const found = this.accounts().find((each) => each.account === account);
    if (found !== undefined) return found;
    throw new LatticeError("not-found", `no team belongs to the account "${account}"`);
  }

  get #nowMs(): number {
    return Math.floor(this.#options.clock.now());
  }
}
