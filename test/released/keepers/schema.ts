/** Looks at the tables of a fleet's database, and locks them. */
import { expect } from "vitest";
import { addTables } from "../../../packages/keeper-fleet/src/engines/additions.ts";
import { CREATE_SCHEMA } from "../../../packages/keeper-fleet/src/engines/schema.ts";
import { Postgres as Client } from "../../../packages/keeper-fleet/src/index.ts";
import { sql, type Postgres } from "../../harness/engines/index.ts";
import { until } from "../../harness/until.ts";

const DESCRIBE = `select concat_ws(' ', table_name, column_name, data_type, is_nullable, column_default)
    from information_schema.columns where table_schema = 'lattice'
  union select indexdef from pg_indexes where schemaname = 'lattice'
  union select pg_get_triggerdef(oid) from pg_trigger where not tgisinternal
  union select proname || md5(prosrc) from pg_proc where pronamespace = 'lattice'::regnamespace
  order by 1`;
const SLEEPER = "from pg_stat_activity where wait_event = 'PgSleep'";

/** The fleet's schema must be the one that today's code makes in an empty database. */
export async function expectTodaysSchema(postgres: Postgres, fleetUrl: string): Promise<void> {
  const url = await postgres.createDatabase();
  const database = new Client(url);
  await database.query(CREATE_SCHEMA);
  await addTables(database);
  await database.close();
  expect(await sql(fleetUrl, DESCRIBE)).toEqual(await sql(url, DESCRIBE));
}

/**
 * Keeps a transaction open that locks all tables as a write does, until the result is disposed of. It delays no commit.
 * But a change of one of those tables would wait for it, and all commits would queue behind that change.
 */
export async function openLongTransaction(url: string): Promise<AsyncDisposable> {
  const tables = await sql(url, "select 'lattice.' || tablename from pg_tables where schemaname = 'lattice'");
  const ended = sql(url, `lock ${tables.join()} in row exclusive mode; select pg_sleep('infinity')`).catch(
    String,
  );
  await until(async () => (await sql(url, `select pid ${SLEEPER}`)).length > 0);
  return {
    async [Symbol.asyncDispose]() {
      await sql(url, `select pg_cancel_backend(pid) ${SLEEPER}`);
      expect(await ended).toContain("canceling statement");
    },
  };
}
