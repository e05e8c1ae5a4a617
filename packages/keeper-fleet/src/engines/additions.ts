/**
 * Adds the tables that later releases have brought to a fleet's schema, while older processes go on serving.
 *
 * A release may add only new tables without foreign keys, and fields in JSON. It must also work if older processes have
 * ignored them. Such a change locks no table that is in use, so it delays no commit. A new column or a foreign key
 * would wait for each open transaction, such as a backup, and all commits would queue behind it.
 */
import type { Database } from "./engines.ts";

interface Table {
  /** The text between the parentheses of `create table`. */
  readonly columns: string;
  /** Each is the text after `create index on TABLE`, such as `(team, name)`. */
  readonly indexes?: readonly string[];
}

const TABLE_BY_NAME: Readonly<Record<string, Table>> = {
  // primary-watch.ts explains it.
  primaries: {
    columns:
      "id text primary key, number bigserial, timeline integer, is_synchronous boolean not null, seen_ms float8 not null",
  },
  // bars.ts explains it. The JSON is text, which keeps the order of its fields.
  bars: { columns: `team text collate "C" primary key, bars text not null` },
  // set-aside.ts explains these two.
  set_aside_heads: {
    columns: `team text collate "C", seq bigint, head jsonb not null, primary key (team, seq)`,
  },
  set_aside_frames: {
    columns: `team text collate "C", seq bigint, body bytea not null, primary key (team, seq)`,
  },
  // It has a row once a process has started, which an import must know.
  first_start: { columns: "is_only boolean primary key default true check (is_only)" },
  // moved-out.ts explains it.
  moved_out: { columns: "is_only boolean primary key default true check (is_only), directory text not null" },
  // watch-list.ts explains it.
  watched_teams: { columns: `team text collate "C" primary key, listed timestamptz not null` },
};

/**
 * Creates the tables that are missing, each in one transaction with its indexes. Several processes may call it at once,
 * because a lock makes them take turns.
 */
export async function addTables(database: Database): Promise<void> {
  for (const [name, { columns, indexes = [] }] of Object.entries(TABLE_BY_NAME))
    await database.query(
      `do $addition$ begin
         perform pg_advisory_xact_lock(hashtext('lattice keeper'));
         if exists (select from pg_tables where schemaname = 'lattice' and tablename = '${name}') then return; end if;
         create table lattice.${name} (${columns});
         ${indexes.map((index) => `create index on lattice.${name} ${index};`).join(" ")}
       end $addition$`,
    );
}
