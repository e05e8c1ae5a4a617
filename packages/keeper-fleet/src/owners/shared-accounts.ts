/** Tells the registry of one process what the operator has decided, and what the other teams of its customers use. Service. */
import type { AccountFigures, Grant, Terms } from "@lattice/keeper";
import { Customers, Registry, type ProcessParts } from "@lattice/keeper/internal";
import type { Clock } from "@lattice/model";
import type { Database } from "../engines/engines.ts";
import { CACHE_KEEP_MS } from "../limits.ts";
import type { Lease } from "./lease.ts";

interface Row {
  readonly grant: Grant | null;
  readonly terms: Terms | null;
  readonly teamCount: number;
  readonly usedBytes: number;
}

interface SharedAccountsOptions extends Pick<ProcessParts, "registry"> {
  readonly database: Database;
  readonly clock: Clock;
  readonly lease: Lease;
}

export class SharedAccounts {
  readonly #options: SharedAccountsOptions;
  readonly #learnedMs = new Map<string, number>();
  /** The accounts of the query that has not begun. One runs at a time, so that no old answer replaces a new one. */
  #wanted: Set<string> | undefined;
  #last: Promise<void> = Promise.resolve();

  constructor(options: SharedAccountsOptions) {
    this.#options = options;
  }

  learn(accounts: readonly string[]): Promise<void> {
    const read = (): Promise<void> => this.#read();
    if (this.#wanted === undefined) this.#last = this.#last.then(read, read);
    this.#wanted ??= new Set();
    for (const account of accounts) this.#wanted.add(account);
    return this.#last;
  }

  /** Learns those of all owned teams again, and forgets the others after a while. */
  async refresh(): Promise<void> {
    const { registry, clock } = this.#options;
    const nowMs = clock.now();
    await this.learn(registry.teams().map(({ grant }) => grant.account));
    const used = new Set(registry.teams().map(({ grant }) => grant.account));
    for (const [account, learnedMs] of this.#learnedMs) {
      if (used.has(account) || nowMs - learnedMs < CACHE_KEEP_MS) continue;
      this.#learnedMs.delete(account);
      registry.forget(account);
    }
  }

  /** Default: all that have a team. */
  async figures(name?: string): Promise<AccountFigures[]> {
    const { database, registry } = this.#options;
    const rows = await database.query<Row & { grant: Grant }>(
      `select latest_grant as grant, terms, team_count as "teamCount", bytes as "usedBytes" from lattice.customers
       where record_count > 0 and ($1::text is null or account = $1) order by account`,
      [name],
    );
    const all = new Registry(new Customers(rows.flatMap(({ terms }) => terms ?? [])));
    // Only the process knows the limits of its allow list.
    for (const row of rows) all.noteElsewhere({ ...row, grant: registry.accountOf(row.grant).grant });
    return all.figures();
  }

  async #read(): Promise<void> {
    const { database, registry, lease, clock } = this.#options;
    const accounts = [...this.#wanted!];
    this.#wanted = undefined;
    const rows = await database.query<Row>(
      `select latest_grant as grant, terms,
         c.team_count - coalesce(own.team_count, 0) as "teamCount", c.bytes - coalesce(own.bytes, 0) as "usedBytes"
       from lattice.customers c left join (
         select account, sum(team_count) as team_count, sum(bytes)::bigint as bytes
         from lattice.records join lattice.teams on id = team where owner = $2 and account = any($1) group by account
       ) own using (account)
       where account = any($1)`,
      [accounts, lease.id],
    );
    for (const account of accounts) this.#learnedMs.set(account, clock.now());
    for (const { grant, terms, ...sums } of rows) {
      if (terms !== null) registry.customers.put(terms);
      if (grant !== null) registry.noteElsewhere({ grant, ...sums });
    }
  }
}
