/**
 * Creates the data directory of a member of a new cluster from a snapshot of Lattice or etcd. Keys, leases,
 * users, roles, stores and sessions come from the snapshot, with its revision. Members and alarms do not.
 *
 * The log of the new member starts after the state, so members that join later receive the state as a
 * snapshot. All members restored from the same file with the same initial members belong to one cluster. The
 * checksum of the file distinguishes it from other clusters.
 */
import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { LatticeError, u64be } from "@lattice/model";
import { KeySpace } from "@lattice/mvcc";
import { logIndex, NOBODY, term, type EntryId, type MemberId, type Membership } from "@lattice/raft";
import { openRaftLog } from "@lattice/raft-log";
import { IGNORE_FILE, LmdbLoader, makeDirectory, type Table, type TableReader } from "@lattice/storage";
import { QUOTA_BYTES_DEFAULT } from "../limits.ts";
import { ALARMS_TABLE } from "../machine/alarm-rows.ts";
import { STATE_TABLES } from "../machine/etcd-machine.ts";
import { encodeMember, MEMBERS_TABLE, type MemberRow } from "../machine/member-rows.ts";
import { META_TABLE, readApplied, writeApplied, writeMembership } from "../machine/meta-rows.ts";
import { firstStateFile } from "../machine/state-directory.ts";
import { StateReader } from "../machine/state-stream.ts";
import { LATEST_VERSION, readVersion } from "../machine/version-row.ts";
import { firstMembers, isLockFile, lockDirectory } from "../member/start/claim-directory.ts";
import { writeMemberFile } from "../member/start/member-file.ts";
import type { InitialCluster } from "../member/options.ts";
import { STORES_TABLE } from "../store/store-rows.ts";
import { EtcdDatabase } from "./etcd-database.ts";
import { BUMPED_REVISION_MAX } from "./limits.ts";
import { loadEtcdDatabase, writeKeys } from "./load-etcd-database.ts";
import { contentOf, openSnapshotFile, type SnapshotFile } from "./snapshot-file.ts";
import { isOfUnfinishedRestore, writeMarked } from "./unfinished-restore.ts";

export interface RestoreOptions {
  /** A file from `cluster snapshot save` or `etcdctl snapshot save`. */
  readonly file: string;
  /** Created if it does not exist. Must be empty, or hold only an interrupted restore. */
  readonly dataDirectory: string;
  /** Must be one of the initial members. */
  readonly name: string;
  readonly initial: InitialCluster;
  /** Accepts a file whose checksum is missing or wrong, such as a copy of etcd's `member/snap/db`. */
  readonly skipsHashCheck?: boolean | undefined;
  /**
   * Raises the revision by this much and compacts everything before it. Clients that saw later revisions than
   * the snapshot has then get an error, and read again.
   */
  readonly bumpRevision?: number | undefined;
  /** The keys of etcd's snapshots must fit into it. Default: 2 GiB. */
  readonly quotaBytes?: number | undefined;
}

export interface RestoredMember {
  readonly clusterId: number;
  readonly memberId: MemberId;
  /** The revision of the keys. */
  readonly revision: number;
}

const TOKEN_DEFAULT = "lattice-cluster";
const FIRST_TERM = term(1);
/** Greater than the indexes with which a new cluster's log begins. */
const INDEX_MIN = 3;

/**
 * Throws `corrupt` for a damaged file, and `failed-precondition` if the file is not a snapshot, needs a
 * later release, or the directory is in use. Throws `too-large` or `resource-exhausted` for data that does not fit.
 */
export async function restoreSnapshot(options: RestoreOptions): Promise<RestoredMember> {
  const { file, dataDirectory, name, initial } = options;
  const snapshot = await openSnapshotFile(file, options);
  const token = `${initial.token ?? TOKEN_DEFAULT} from ${snapshot.checksum}`;
  const first = firstMembers({ ...initial, token }, false);
  const own = first.rows.find((row) => row.name === name);
  if (own === undefined) {
    const names = first.rows.map((row) => row.name).join(", ");
    throw new LatticeError("failed-precondition", `"${name}" is not one of the initial members: ${names}`);
  }
  requireEmpty(dataDirectory);
  const lock = lockDirectory(dataDirectory);
  try {
    // Checked again under the lock: another process may have restored here in the meantime.
    requireEmpty(dataDirectory);
    const { membership } = first.bootstrap;
    const state = await writeParts(dataDirectory, { ...options, snapshot, rows: first.rows, membership });
    // Written last: only with this file does the directory belong to a member.
    const known = { asOf: state.id.index, rows: first.rows };
    writeMemberFile(dataDirectory, {
      clusterId: first.clusterId,
      memberId: own.id,
      name,
      isFirst: false,
      known,
    });
    lock.keep();
    return { clusterId: first.clusterId, memberId: own.id, revision: state.revision };
  } finally {
    lock.release();
  }
}

function writeParts(directory: string, parts: NewState): Promise<WrittenState> {
  return writeMarked(directory, async () => {
    const state = await writeState(join(directory, "state"), parts);
    await writeLog(join(directory, "log"), state.id, parts.membership);
    return state;
  });
}

function requireVersion(stores: TableReader): void {
  const version = readVersion(stores);
  if (version <= LATEST_VERSION) return;
  throw new LatticeError(
    "failed-precondition",
    `the snapshot needs cluster version ${version}, and this Lattice supports only version ${LATEST_VERSION}: update ` +
      `Lattice, then restore it`,
  );
}

function requireEmpty(directory: string): void {
  const names = existsSync(directory) ? readdirSync(directory) : [];
  const isOwn = (name: string): boolean =>
    name === IGNORE_FILE || isLockFile(name) || isOfUnfinishedRestore(directory, name);
  if (!names.every(isOwn)) {
    throw new LatticeError(
      "failed-precondition",
      `${directory} is not empty: choose a new directory for the restored member`,
    );
  }
}

interface NewState extends Pick<RestoreOptions, "bumpRevision" | "quotaBytes"> {
  readonly snapshot: SnapshotFile;
  readonly rows: readonly MemberRow[];
  readonly membership: Membership;
}

interface WrittenState {
  readonly id: EntryId;
  readonly revision: number;
}

async function writeState(path: string, state: NewState): Promise<WrittenState> {
  const { snapshot, rows, membership, bumpRevision = 0, quotaBytes = QUOTA_BYTES_DEFAULT } = state;
  await using storage = new LmdbLoader({ path: firstStateFile(path), tables: STATE_TABLES });
  if (snapshot.format === "lattice") {
    const reader = new StateReader(storage);
    for await (const piece of contentOf(snapshot)) reader.add(piece);
    reader.end();
  } else {
    using database = new EtcdDatabase(snapshot.path);
    await loadEtcdDatabase(database, { storage, quotaBytes });
  }
  requireVersion(storage.table(STORES_TABLE));
  if (bumpRevision > 0) bump(storage, bumpRevision);
  const index = logIndex(Math.max(INDEX_MIN, readApplied(storage.table(META_TABLE)).index));
  const id: EntryId = { index, term: FIRST_TERM };
  storage.transaction((table) => {
    for (const name of [MEMBERS_TABLE, ALARMS_TABLE]) empty(table(name));
    for (const row of rows) table(MEMBERS_TABLE).put(u64be(row.id), encodeMember(row));
    writeMembership(table(META_TABLE), membership);
    writeApplied(table(META_TABLE), id);
  });
  storage.finish();
  return { id, revision: new KeySpace((name) => storage.table(name)).revision };
}

function bump(storage: LmdbLoader, amount: number): void {
  writeKeys(storage, (keys) => {
    const revision = keys.revision + amount;
    if (!Number.isInteger(revision) || revision > BUMPED_REVISION_MAX)
      throw new LatticeError(
        "invalid-argument",
        `the revision can be raised to at most ${BUMPED_REVISION_MAX}`,
      );
    keys.skipTo(revision);
    keys.compact({ revision: BigInt(revision) });
  });
}

function empty(table: Table): void {
  for (const key of Array.from(table.range(), ([each]) => each)) table.delete(key);
}

async function writeLog(path: string, id: EntryId, membership: Membership): Promise<void> {
  makeDirectory(path);
  await using log = await openRaftLog({ directory: path });
  await log.write({
    hardState: { term: id.term, vote: NOBODY, commit: id.index },
    snapshot: { ...id, membership, sizeBytes: 0, checksum: 0 },
  });
}
