/** Checks at the start that the database, the bucket and the keys belong together, and sets up new engines. */
import { LatticeError } from "@lattice/model";
import { RETENTION_MS } from "../limits.ts";
import { getJson, putJson, type Database, type Engines } from "./engines.ts";
import { advancePulse, MARK_KEY, type Mark } from "./pulse.ts";
import { CREATE_SCHEMA, SCHEMA_VERSION } from "./schema.ts";

/** In hex. */
export interface PublicKeys {
  readonly identity: string;
  readonly tokenKey: string;
}

export interface KnownKeeper extends PublicKeys, Mark {
  readonly retiredTokenKeys: readonly string[];
  readonly awaitsImport: boolean;
  /** Of those that have a lease. */
  readonly processCount: number;
}

/** Changes nothing. Undefined if both engines are new. */
export async function findKeeper({ database, bucket }: Engines): Promise<KnownKeeper | undefined> {
  const before = await readKeeper(database);
  const [used] = await bucket.list({ prefix: "teams/", after: undefined });
  const mark = await getJson<Mark>(bucket, MARK_KEY);
  // Another process may set them up meanwhile: first the database, then the mark, then the first pulse.
  const known = before ?? (await readKeeper(database));
  const isListed = async (): Promise<boolean> =>
    (await database.query("select from lattice.objects where key = $1", [used])).length > 0;
  if (mark === undefined && before !== undefined && (await isListed())) return known;
  if (mark === undefined && before !== undefined && before.pulse > 0)
    throw mismatch(
      `${bucket.name} does not belong to ${database.name}: give the bucket that this keeper had before, or a full copy of it`,
    );
  if (mark === undefined ? used !== undefined : mark.id !== known?.id)
    throw mismatch(
      `${bucket.name} has data that ${database.name} does not know: give a database and a bucket that belong together, or two empty ones`,
    );
  return known;
}

/** Returns warnings. */
export async function prepareEngines(engines: Engines, keys: PublicKeys, nowMs: number): Promise<string[]> {
  const { database, bucket } = engines;
  const known = (await findKeeper(engines)) ?? (await createKeeper(database, keys));
  if (known.identity !== keys.identity || (known.tokenKey !== keys.tokenKey && known.processCount > 0))
    throw otherKeys(database);
  if (known.retiredTokenKeys.includes(keys.tokenKey))
    throw mismatch("this token.key was replaced, and may have leaked: copy the new one from another process");
  const mark = await getJson<Mark>(bucket, MARK_KEY);
  if (mark === undefined) await putJson(bucket, MARK_KEY, { id: known.id, pulse: 0, pulseMs: 0 });
  const isTooOld = mark !== undefined && known.pulse > 0 && mark.pulseMs - known.pulseMs > RETENTION_MS;
  await advancePulse(engines, nowMs);
  await database.query(
    "update lattice.keeper set token_key = $1, retired_token_keys = retired_token_keys || token_key where token_key <> $1",
    [keys.tokenKey],
  );
  const voided = "token.key is not the one that this keeper had before, so all earlier tokens are void";
  const tooOld = `${database.name} is from a backup that is over seven days old, so some teams may not load: restore a newer one within a week`;
  return [
    ...(isTooOld ? [tooOld] : []),
    ...(known.tokenKey === keys.tokenKey ? [] : [voided]),
    ...(await durabilityWarnings(database)),
  ];
}

export function otherKeys({ name }: Database): LatticeError {
  return mismatch(
    `this data directory lacks one or both keys of the keeper in ${name}: copy keeper.key and token.key from another of its processes into an empty one`,
  );
}

async function createKeeper(database: Database, { identity, tokenKey }: PublicKeys): Promise<KnownKeeper> {
  await database.query(CREATE_SCHEMA);
  await database.query(
    "insert into lattice.keeper (version, identity, token_key) values ($1, $2, $3) on conflict do nothing",
    [SCHEMA_VERSION, identity, tokenKey],
  );
  return (await readKeeper(database))!;
}

async function readKeeper(database: Database): Promise<KnownKeeper | undefined> {
  if ((await database.query("select where to_regclass('lattice.keeper') is not null")).length === 0)
    return undefined;
  const [{ version } = { version: SCHEMA_VERSION }] = await database.query<{ version: number }>(
    "select version from lattice.keeper",
  );
  if (version !== SCHEMA_VERSION)
    throw mismatch(
      `${database.name} has schema version ${version}, and this release knows only ${SCHEMA_VERSION}: update Lattice`,
    );
  const [known] = await database.query<KnownKeeper>(
    `select id, pulse, identity, token_key as "tokenKey", pulse_ms as "pulseMs",
       retired_token_keys as "retiredTokenKeys", awaits_import as "awaitsImport",
       (select count(*) from lattice.processes where expires > now()) as "processCount"
     from lattice.keeper`,
  );
  return known;
}

export async function durabilityWarnings(database: Database): Promise<string[]> {
  const [settings] = await database.query<{ fsync: string; standbys: string }>(
    "select current_setting('fsync') as fsync, current_setting('synchronous_standby_names') as standbys",
  );
  if (settings!.fsync !== "on")
    return [`${database.name} has fsync off, so a power failure loses confirmed writes: turn it on`];
  if (settings!.standbys !== "") return [];
  return [
    `${database.name} has no synchronous standby, so confirmed writes are lost with its disk: add one, unless its host replicates that disk`,
  ];
}

function mismatch(text: string): LatticeError {
  return new LatticeError("failed-precondition", text);
}
