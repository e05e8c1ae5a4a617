/** The records of the teams that this process owns, found by any of their stores, and the sums of their accounts. Core. */
import { Customers, type Limits } from "./customers.ts";
import type { Grant } from "./grant.ts";
import { guestsOf, type TeamRecord } from "../team-record.ts";

export interface Account {
  /** The latest one. */
  readonly grant: Grant;
  /** Without guests, whose bytes do count. */
  readonly teamCount: number;
  readonly usedBytes: number;
}

export interface AccountFigures extends Limits {
  readonly account: string;
  readonly teamCount: number;
  readonly usedBytes: number;
  readonly isSuspended: boolean;
}

export class Registry {
  readonly customers: Customers;
  readonly #teams = new Map<string, TeamRecord>();
  readonly #teamOfStore = new Map<string, string>();
  readonly #accounts = new Map<string, Account>();
  /** The sums of the teams that this process does not own. */
  readonly #elsewhere = new Map<string, Account>();
  /** The ids of the teams that have a seat for each guest. */
  readonly #hosts = new Map<string, Set<string>>();

  constructor(customers: Customers = new Customers()) {
    this.customers = customers;
  }

  get size(): number {
    return this.#teams.size;
  }

  teams(): TeamRecord[] {
    return [...this.#teams.values()];
  }

  accounts(): Account[] {
    return [...this.#accounts.values()]
      .map(({ grant }) => this.accountOf(grant))
      .filter(({ teamCount, usedBytes }) => teamCount > 0 || usedBytes > 0);
  }

  figures(): AccountFigures[] {
    return this.accounts().map(({ grant: { account, quotaBytes, teamCountMax }, teamCount, usedBytes }) => {
      const isSuspended = this.customers.of(account).isSuspended === true;
      return { account, teamCount, teamCountMax, usedBytes, quotaBytes, isSuspended };
    });
  }

  get(id: string): TeamRecord | undefined {
    return this.#teams.get(id);
  }

  ofStore(genesisHash: string): TeamRecord | undefined {
    return this.#teams.get(this.#teamOfStore.get(genesisHash) ?? "");
  }

  /** The teams that still use this keeper, and in which the guest's person is a member. */
  hostsOf(guest: string): TeamRecord[] {
    return [...(this.#hosts.get(guest) ?? [])]
      .map((id) => this.#teams.get(id)!)
      .filter((record) => guestsOf(record).includes(guest));
  }

  /** As it is with this grant. */
  accountOf(grant: Grant): Account {
    const account = this.#granted(grant);
    const { teamCount = 0, usedBytes = 0 } = this.#elsewhere.get(grant.account) ?? {};
    return {
      grant: this.customers.applyTo(account.grant),
      teamCount: account.teamCount + teamCount,
      usedBytes: account.usedBytes + usedBytes,
    };
  }

  #granted(grant: Grant): Account {
    const known = this.#accounts.get(grant.account) ?? { grant, teamCount: 0, usedBytes: 0 };
    return grant.issuedMs > known.grant.issuedMs ? { ...known, grant } : known;
  }

  /** Changes the limits of an account, unless it has a later grant. */
  noteGrant(grant: Grant): void {
    this.#accounts.set(grant.account, this.#granted(grant));
  }

  noteElsewhere(rest: Account): void {
    this.noteGrant(rest.grant);
    this.#elsewhere.set(rest.grant.account, rest);
  }

  /** This process must own no team of the account. A grant of the allow list stays. */
  forget(account: string): void {
    if (this.#accounts.get(account)?.grant.expiresMs !== 0) this.#accounts.delete(account);
    this.#elsewhere.delete(account);
    this.customers.forget(account);
  }

  put(record: TeamRecord): void {
    this.remove(record.id);
    this.#teams.set(record.id, record);
    for (const store of record.stores) this.#teamOfStore.set(store, record.id);
    for (const { id } of record.guests ?? [])
      this.#hosts.set(id, (this.#hosts.get(id) ?? new Set()).add(record.id));
    this.#count(record, 1);
  }

  remove(id: string): void {
    const record = this.#teams.get(id);
    if (record === undefined) return;
    this.#teams.delete(id);
    for (const store of record.stores) this.#teamOfStore.delete(store);
    for (const { id: guest } of record.guests ?? [])
      if (this.#hosts.get(guest)?.delete(id) === true && this.#hosts.get(guest)!.size === 0)
        this.#hosts.delete(guest);
    this.#count(record, -1);
  }

  #count({ grant, bytes, isGuest }: TeamRecord, sign: 1 | -1): void {
    const { teamCount, usedBytes, ...rest } = this.#granted(grant);
    this.#accounts.set(grant.account, {
      ...rest,
      teamCount: teamCount + (isGuest === true ? 0 : sign),
      usedBytes: usedBytes + sign * bytes,
    });
  }
}
