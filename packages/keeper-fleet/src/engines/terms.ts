/** Stores the operator's decisions. The bucket gets a copy of each, because a restore of the database must not undo one. */
import type { Terms } from "@lattice/keeper";
import { toHex, utf8 } from "@lattice/model";
import { getJson, pagesOf, putJson, type Database, type Engines } from "./engines.ts";

const PREFIX = "terms/";

interface Versioned {
  readonly terms: Terms;
  readonly version: number;
}

export async function changeTerms(
  { database, bucket }: Engines,
  account: string,
  change: (terms: Terms) => Terms,
): Promise<void> {
  for (;;) {
    const [known] = await database.query<Versioned>(
      "select terms, terms_version as version from lattice.customers where account = $1",
      [account],
    );
    const next = { terms: change(known?.terms ?? { account }), version: (known?.version ?? 0) + 1 };
    if (await saveIfNewer(database, next))
      return await putJson(bucket, `${PREFIX}${toHex(utf8(account))}-${next.version}`, next);
  }
}

export async function restoreTerms({ database, bucket }: Engines): Promise<void> {
  for await (const keys of pagesOf(bucket, PREFIX))
    for (const key of keys) await saveIfNewer(database, (await getJson<Versioned>(bucket, key))!);
}

export async function allTerms(database: Database): Promise<Terms[]> {
  const rows = await database.query<Versioned>("select terms from lattice.customers where terms is not null");
  return rows.map(({ terms }) => terms);
}

async function saveIfNewer(database: Database, { terms, version }: Versioned): Promise<boolean> {
  const saved = await database.query(
    `insert into lattice.customers as c (account, terms, terms_version) values ($1, $2, $3)
     on conflict (account) do update set terms = $2, terms_version = $3 where c.terms_version < $3 returning 1`,
    [terms.account, terms, version],
  );
  return saved.length > 0;
}
