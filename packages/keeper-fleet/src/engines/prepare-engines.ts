/**
 * Checks that a fleet's *engines* (its database and its bucket) and the keys of this process belong together, and sets
 * up engines that are new. It runs before a process starts and before an import, so that a wrong URL or key damages
 * nothing.
 *
 * The database has one row that describes the keeper, with a random id. The bucket has the *mark*, a small object with
 * the same id. Both also have the *pulse*, a counter that running processes raise, and which is 0 until the setup is
 * complete.
 */
import { advice, LatticeError, reason, type Reason } from "@lattice/model";
import { PREVIOUS_RELEASE, VERSION } from "@lattice/model/internal/version";
import { MARK_LAG_MS_MAX, RETENTION_MS } from "../limits.ts";
import { addTables } from "./additions.ts";
import { getJson, type Bucket, type Database, type Engines } from "./engines.ts";
import { advancePulse, MARK_KEY, writeMark, type Mark } from "./pulse.ts";
import { CREATE_SCHEMA, SCHEMA_VERSION } from "./schema.ts";
import { copyTerms } from "./terms.ts";

/**
 * The public halves, in hex, of `keeper.key`, which is the keeper's identity, and `token.key`, which signs its
 * customers' tokens.
 */
export interface PublicKeys {
  readonly identity: string;
  readonly tokenKey: string;
}

/** What the database knows about its keeper. */
export interface KnownKeeper extends PublicKeys, Mark {
  /** The keys for tokens that the operator has replaced. */
  readonly retiredTokenKeys: readonly string[];
  /** Whether the last import was interrupted, had problems or came from a backup, so that writes are missing. */
  readonly awaitsImport: boolean;
  /** How many processes run now. */
  readonly processCount: number;
}

export interface Preparation extends PublicKeys {
  /**
   * Lets a key for tokens come back that was replaced by mistake. It must be the id of the key that is in force, so it
   * works only once, and does no harm if it stays in a service's flags.
   */
  readonly undoTokenKey?: string | undefined;
  /** Whether an import follows. New engines then await it from the start, so that no process finds them empty. */
  readonly isForImport?: boolean;
}

/** How many hex digits of a public key make its id. */
const KEY_ID_LENGTH = 8;

/** Returns undefined if both engines are new, and throws if they do not belong together. It changes nothing. */
export async function findKeeper({ database, bucket }: Engines): Promise<KnownKeeper | undefined> {
  const knownAtFirst = await readKeeper(database);
  const [firstObjectKey] = await bucket.list({ prefix: "teams/", after: undefined });
  const mark = await getJson<Mark>(bucket, MARK_KEY);
  // Another process may set up the engines meanwhile: first the database, then the mark, then the first pulse, and only
  // then any objects. So the bucket is read in the opposite order, and a database that was empty is read again.
  const known = knownAtFirst ?? (await readKeeper(database));

  // Only the first read counts here, because a setup that began after it may not have written its mark yet.
  if (mark === undefined && knownAtFirst !== undefined) {
    // If the database lists an object of this bucket, it is the right bucket, and has only lost its mark. An empty
    // bucket gives no key, which matches no row.
    const listed = await database.query("select from lattice.objects where key = $1", [firstObjectKey]);
    if (listed.length > 0) return known;
    // A database that is not set up yet rightly has no mark: its setup is under way, or was interrupted.
    if (isSetUp(knownAtFirst))
      throw mismatch(
        `${bucket.name} does not belong to ${database.name}: give the bucket that this keeper had before, or a full copy of it`,
      );
  }

  const hasForeignData = mark === undefined ? firstObjectKey !== undefined : mark.id !== known?.id;
  if (hasForeignData)
    throw mismatch(
      `${bucket.name} has data that ${database.name} does not know: give a database and a bucket that belong together, or two empty ones`,
    );
  return known;
}

/**
 * Makes the engines ready for a process with these keys, or throws. A new key for tokens replaces the old one, which is
 * refused from then on, unless the operator undoes that. Returns warnings for the operator.
 */
export async function prepareEngines(engines: Engines, keys: Preparation, nowMs: number): Promise<string[]> {
  const { database, bucket } = engines;
  const known = (await findKeeper(engines)) ?? (await createKeeper(database, keys));
  const hasNewTokenKey = known.tokenKey !== keys.tokenKey;
  const isRetired = known.retiredTokenKeys.includes(keys.tokenKey);
  if (known.identity !== keys.identity) throw otherKeys(database);
  if (isRetired) assertUndone(known, keys);
  // All processes must accept the same tokens, so that key can change only while none runs.
  if (hasNewTokenKey && known.processCount > 0) throw otherKeys(database);
  await refuseOldProcesses(database);

  await addTables(database);
  const mark = await getJson<Mark>(bucket, MARK_KEY);
  // The next pulse hides that the bucket has gone back, so it gets first what the database can give it.
  const isBucketOlder = isSetUp(known) && known.pulseMs - (mark?.pulseMs ?? 0) > MARK_LAG_MS_MAX;
  if (isBucketOlder) await catchUpBucket(engines);
  // The bucket is new, or has lost its mark. A mark with a higher pulse than the database means that the database was
  // restored, so the new mark begins at 0.
  if (mark === undefined) await writeMark(bucket, { id: known.id, pulse: 0, pulseMs: 0 });
  // The first pulse completes the setup. A later one notices a restore before this process serves anybody.
  await advancePulse(engines, nowMs);
  await database.query(
    `update lattice.keeper set token_key = $1, retired_token_keys = array_remove(retired_token_keys, $1) || token_key
     where token_key <> $1`,
    [keys.tokenKey],
  );
  if (keys.isForImport !== true)
    await database.query("insert into lattice.first_start default values on conflict do nothing");

  const warnings: string[] = [];
  // The bucket keeps an unused object only for `RETENTION_MS`, so an older database may list objects that are gone.
  // `mark` and `known` were read before `advancePulse`, so they still show how far the database is behind. The warning
  // gives a week, because the newer objects, which this database does not list, are then deleted too.
  const isTooOld = mark !== undefined && isSetUp(known) && mark.pulseMs - known.pulseMs > RETENTION_MS;
  if (isTooOld)
    warnings.push(
      `${database.name} is from a backup that is over seven days old, so some teams may not load: restore a newer one within a week`,
    );
  if (isBucketOlder) warnings.push(olderBucketText(bucket));
  if (isRetired)
    warnings.push("an earlier token.key is back, so its tokens are valid again, and all later ones are void");
  else if (hasNewTokenKey)
    warnings.push(
      "token.key is not the one that this keeper had before, so all earlier tokens are void: if that is a mistake, stop, and start with the right one",
    );
  return [...warnings, ...(await durabilityWarnings(database))];
}

/**
 * Throws if processes run that are older than the previous release. Only those leave the table `first_start` without a
 * row. Later ones add that before they take a lease, so the leases are read first.
 */
async function refuseOldProcesses(database: Database): Promise<void> {
  const running = await database.query<{ address: string }>(
    "select address from lattice.processes where expires > now() order by address",
  );
  if (running.length === 0) return;
  const tables = await database.query("select where to_regclass('lattice.first_start') is not null");
  if (tables.length > 0 && (await database.query("select from lattice.first_start")).length > 0) return;
  const addresses = running.map(({ address }) => address).join(", ");
  throw mismatch(
    `Lattice ${VERSION} refuses processes older than ${PREVIOUS_RELEASE} (${addresses}): stop all processes, update them, then start them again`,
  );
}

/** A machine that was forgotten must not bring back a key that has leaked, so only the operator can. */
function assertUndone(known: KnownKeeper, { undoTokenKey }: Preparation): void {
  const id = known.tokenKey.slice(0, KEY_ID_LENGTH);
  if (undoTokenKey === id && known.processCount === 0) return;
  throw mismatch(
    reason`this token.key was replaced, and may have leaked: copy the new one from another process. If the new one is the mistake, stop all processes, and ${advice("keeper-undo-token-key", "repeat this with the option undoTokenKey set to")} ${id}`,
  );
}

/** Returns the error for a process whose keys are not those that the database knows. */
export function otherKeys({ name }: Database): LatticeError {
  return mismatch(
    `this data directory lacks one or both keys of the keeper in ${name}: copy keeper.key and token.key from another of its processes into an empty one`,
  );
}

/** Returns one warning if the database's settings can lose confirmed writes, and otherwise none. */
export async function durabilityWarnings(database: Database): Promise<string[]> {
  const [settings] = await database.query<{ fsync: string; standbys: string }>(
    "select current_setting('fsync') as fsync, current_setting('synchronous_standby_names') as standbys",
  );
  const { fsync, standbys } = settings!;
  if (fsync !== "on")
    return [`${database.name} has fsync off, so a power failure loses confirmed writes: turn it on`];

  const hasStandby = standbys !== "";
  if (hasStandby) return [];
  return [
    `${database.name} has no synchronous standby, so confirmed writes are lost with its disk: add one, unless its host replicates that disk`,
  ];
}

export function olderBucketText({ name }: Bucket): string {
  return `${name} is older than the database: verify the keeper, so that members send again what it lacks`;
}

/** Gives a bucket that has gone back in time what the database can give it. */
export async function catchUpBucket(engines: Engines): Promise<void> {
  await copyTerms(engines);
  // It may have objects again that were deleted, so the search for those is due.
  await engines.database.query("update lattice.keeper set listed_ms = 0");
}

function isSetUp({ pulse }: KnownKeeper): boolean {
  return pulse > 0;
}

/** If several processes do this at once, the first one wins, so the result may have other keys. */
async function createKeeper(database: Database, keys: Preparation): Promise<KnownKeeper> {
  const { identity, tokenKey, isForImport = false } = keys;
  await database.query(CREATE_SCHEMA);
  await database.query(
    "insert into lattice.keeper (version, identity, token_key, awaits_import) values ($1, $2, $3, $4) on conflict do nothing",
    [SCHEMA_VERSION, identity, tokenKey, isForImport],
  );
  return (await readKeeper(database))!;
}

/** Returns undefined if the keeper's table or its row does not exist yet. */
async function readKeeper(database: Database): Promise<KnownKeeper | undefined> {
  const tables = await database.query("select where to_regclass('lattice.keeper') is not null");
  if (tables.length === 0) return undefined;

  // The version is read by itself, because another version may lack the columns below.
  const [stored] = await database.query<{ version: number }>("select version from lattice.keeper");
  if (stored !== undefined && stored.version !== SCHEMA_VERSION)
    throw mismatch(
      `${database.name} has schema version ${stored.version}, and this release knows only ${SCHEMA_VERSION}: update Lattice`,
    );

  const [known] = await database.query<KnownKeeper>(
    `select id, pulse, identity, token_key as "tokenKey", pulse_ms as "pulseMs",
       retired_token_keys as "retiredTokenKeys", awaits_import as "awaitsImport",
       (select count(*) from lattice.processes where expires > now()) as "processCount"
     from lattice.keeper`,
  );
  return known;
}

function mismatch(text: Reason): LatticeError {
  return new LatticeError("failed-precondition", text);
}
