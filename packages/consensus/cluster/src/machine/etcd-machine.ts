/**
 * The replicated state of a cluster: keys, leases, users, roles, sessions, members, alarms and typed stores.
 * Only log entries change it. A batch runs in steps; checkpoints have whole batches, with the last applied entry.
 *
 * Changes stay in memory until a checkpoint writes them. After a crash, the log replays what came after the
 * last checkpoint. The state depends neither on the time nor on who leads.
 */
import type { etcdserverpb } from "@lattice/etcd-proto";
import { LatticeError } from "@lattice/model";
import {
  finish,
  KeySpace,
  MVCC_TABLES,
  type KeyEvent,
  type KeySpaceWriter,
  type Steps,
  type WritePause,
} from "@lattice/mvcc";
import { NO_MEMBERS, type EntryId, type Membership } from "@lattice/raft";
import type {
  ApplyPause,
  Committed,
  MachineVersions,
  ResultForecast,
  StateMachine,
  StateView,
} from "@lattice/raft-node";
import type { CheckpointedStorage, Table } from "@lattice/storage";
import { AUTH_TABLES } from "../auth/auth-rows.ts";
import { AuthState } from "../auth/auth-state.ts";
import { BatchChanges, type BatchParts } from "./batch-parts.ts";
import { isUnderWay, readImport } from "../import/target/import-rows.ts";
import { comparedState } from "../repair/compared-state.ts";
import { Sessions, SESSION_TABLES } from "../sessions/sessions.ts";
import type { StoreTypes } from "../store/apply-store-request.ts";
import { makeIndexes } from "../store/make-indexes.ts";
import { STORES_TABLE, STORE_TABLES } from "../store/store-rows.ts";
import { ALARMS_TABLE, readAlarms } from "./alarm-rows.ts";
import { Batch } from "./batch.ts";
import { previewOf, resultForecast } from "./result-forecast.ts";
import { MEMBERS_TABLE, readMembers, type MemberRow } from "./member-rows.ts";
import { META_TABLE, readApplied, readMembership, writeApplied } from "./meta-rows.ts";
import type { Outcome } from "./outcome.ts";
import { requireKnown } from "./require-known.ts";
import { StateDirectory } from "./state-directory.ts";
import { encodeState } from "./state-stream.ts";
import {
  BASE_VERSION,
  FIRST_VERSION,
  LATEST_VERSION,
  readVersion,
  versionRaisedBy,
  versionRequest,
} from "./version-row.ts";

/** The tables that the storage needs. */
export const STATE_TABLES: readonly string[] = [
  ...MVCC_TABLES,
  ...AUTH_TABLES,
  ...SESSION_TABLES,
  ...STORE_TABLES,
  META_TABLE,
  MEMBERS_TABLE,
  ALARMS_TABLE,
];

export interface MachineListener {
  readonly applied: (changes: BatchChanges) => void;
  /** A snapshot has replaced the state. */
  readonly replaced: () => void;
}

export interface EtcdMachineOptions {
  readonly directory: string;
  /** Opens a storage with `STATE_TABLES`, and creates it if it does not exist. */
  readonly openStorage: (path: string) => CheckpointedStorage;
  /** Creates such a storage without blocking this thread. */
  readonly createStorage?: ((path: string) => Promise<void>) | undefined;
  /** A monotonic clock in milliseconds for the expiry of auth tokens, which are not part of the state. */
  readonly nowMs: () => number;
  /** The store types that this member knows. Default: none. */
  readonly storeTypes?: StoreTypes | undefined;
  /** The highest cluster version that this member can apply. Default: the latest of this release. */
  readonly supportedVersion?: number | undefined;
  /** See `WriteOptions.keysPerStep`. */
  readonly keysPerStep?: number | undefined;
}

type WriteTable = (name: string) => Table;
type Results = readonly (readonly Outcome[])[];

const NO_LISTENER: MachineListener = { applied: () => {}, replaced: () => {} };

export class EtcdMachine implements StateMachine<Outcome> {
  readonly auth: AuthState;
  readonly sessions: Sessions;
  readonly storeTypes: StoreTypes;
  readonly versions: MachineVersions;
  readonly #directory: StateDirectory;
  readonly #keysPerStep: number | undefined;
  #storage: CheckpointedStorage;
  #keys: KeySpace;
  #applied: EntryId;
  #revision = 0;
  #membership: Membership = NO_MEMBERS;
  #members: readonly MemberRow[] = [];
  #alarms: readonly etcdserverpb.AlarmMember[] = [];
  #version = FIRST_VERSION;
  #isImporting = false;
  readonly #writes = new Set<Promise<void>>();
  #adopting: Promise<void> = Promise.resolve();
  #maintaining: Promise<unknown> = Promise.resolve();
  listener: MachineListener = NO_LISTENER;

  constructor({
    directory,
    openStorage,
    createStorage,
    nowMs,
    storeTypes = new Map(),
    supportedVersion = LATEST_VERSION,
    keysPerStep,
  }: EtcdMachineOptions) {
    this.#keysPerStep = keysPerStep;
    this.storeTypes = storeTypes;
    this.versions = this.#versionsUpTo(supportedVersion);
    this.#directory = new StateDirectory({
      directory,
      tables: STATE_TABLES,
      open: openStorage,
      create: createStorage,
      prepare: (storage) => this.#prepare(storage),
    });
    this.#storage = this.#directory.openCurrent();
    this.#keys = this.#openKeys();
    this.auth = new AuthState({ storage: this.#storage, now: nowMs });
    this.sessions = new Sessions(this.#storage);
    this.#applied = readApplied(this.#storage.table(META_TABLE));
    this.#readRest();
  }

  get applied(): EntryId {
    return this.#applied;
  }

  get keys(): KeySpace {
    return this.#keys;
  }

  /** The revision of the keys. */
  get revision(): number {
    return this.#revision;
  }

  get storage(): CheckpointedStorage {
    return this.#storage;
  }

  /** The membership of the last entry that had one. */
  get membership(): Membership {
    return this.#membership;
  }

  /** Includes members that are about to be added. */
  get members(): readonly MemberRow[] {
    return this.#members;
  }

  get alarms(): readonly etcdserverpb.AlarmMember[] {
    return this.#alarms;
  }

  /** Whether an import from etcd is under way. */
  get isImporting(): boolean {
    return this.#isImporting;
  }

  get pendingBytes(): number {
    return this.#storage.bytesPending();
  }

  apply(committed: readonly Committed[]): Results {
    return finish(this.applyInSteps(committed, () => true));
  }

  /** The listener learns of complete requests at each pause, because readers see them from then on. */
  *applyInSteps(
    committed: readonly Committed[],
    isAwaited: (entry: EntryId, at: number) => boolean,
  ): Generator<ApplyPause<Outcome>, Results> {
    const changes = new BatchChanges();
    const results: Outcome[][] = [];
    const last = committed.at(-1)!.id;
    let batch: Batch | undefined;
    const applyAll = (keys: KeySpaceWriter, table: WriteTable): Steps<void> => {
      writeApplied(table(META_TABLE), last);
      batch = this.#newBatch({ keys, table, changes, sessions: this.sessions });
      return applyEach(batch, { committed, results, isAwaited });
    };
    const onEvent = (event: KeyEvent): void => changes.events.push(event);
    const options = { onEvent, keysPerStep: this.#keysPerStep };
    for (const pause of this.#keys.writeInSteps(this.#storage, applyAll, options)) {
      this.#announce(changes.takeComplete());
      yield { results, forecast: () => this.#forecast(pause, batch!) };
    }
    this.#applied = last;
    this.#announce(changes);
    return results;
  }

  preview(request: Uint8Array, entry: EntryId): Outcome | undefined {
    return previewOf(request, entry);
  }

  /**
   * Must be called before anything is applied. Rejects with `failed-precondition` if this member cannot
   * continue from the state.
   */
  prepare(): Promise<void> {
    return this.#prepare(this.#storage);
  }

  /** A snapshot cannot replace the state during a checkpoint. */
  checkpoint(): Promise<EntryId> {
    return this.#write((storage) => storage.checkpoint());
  }

  /** Writes a checkpoint and shrinks the file. */
  async defragment(): Promise<void> {
    await this.#maintain(() => this.#write((storage) => storage.defragment()));
  }

  /** Checks the whole file. Rejects with `corrupt`. */
  async verify(): Promise<void> {
    await this.#maintain(() => this.#storage.verify());
  }

  /** The file cannot be defragmented while it is being verified. */
  #maintain(run: () => Promise<unknown>): Promise<unknown> {
    this.#maintaining = this.#maintaining.then(run, run);
    return this.#maintaining;
  }

  async #write(run: (storage: CheckpointedStorage) => Promise<void>): Promise<EntryId> {
    await this.#adopting;
    const applied = this.#applied;
    const done = run(this.#storage);
    this.#writes.add(done);
    try {
      await done;
    } finally {
      this.#writes.delete(done);
    }
    return applied;
  }

  view(): StateView {
    const view = this.#storage.view();
    const table = (name: string) => view.table(name);
    const { storeTypes } = this;
    return {
      id: readApplied(table(META_TABLE)),
      async *pieces() {
        yield* encodeState(STATE_TABLES, table);
      },
      async *comparedPieces() {
        yield* comparedState(STATE_TABLES, table, storeTypes);
      },
      async [Symbol.asyncDispose]() {
        view.close();
      },
    };
  }

  stage(id: EntryId, pieces: AsyncIterable<Uint8Array>): Promise<void> {
    return this.#directory.stage(id, pieces);
  }

  get stagedId(): EntryId | undefined {
    return this.#directory.stagedId;
  }

  unstage(): Promise<void> {
    return this.#directory.unstage();
  }

  adopt(): Promise<void> {
    this.#adopting = this.#adopt();
    return this.#adopting;
  }

  async #adopt(): Promise<void> {
    // Their callers get their errors.
    await Promise.allSettled(this.#writes);
    await this.#directory.adopt();
    await this.#storage.close();
    this.#storage = this.#directory.openCurrent();
    this.#keys = this.#openKeys();
    this.#applied = readApplied(this.#storage.table(META_TABLE));
    this.auth.reload(this.#storage);
    this.sessions.reload(this.#storage);
    this.#readRest();
    this.listener.replaced();
    await this.#directory.removeLast();
  }

  close(): Promise<void> {
    return this.#storage.close();
  }

  async #prepare(storage: CheckpointedStorage): Promise<void> {
    const { supported } = this.versions;
    requireKnown((name) => storage.table(name), { supported, types: this.storeTypes });
    await makeIndexes(storage, this.storeTypes);
  }

  #newBatch(parts: Pick<BatchParts, "keys" | "table" | "changes" | "sessions">): Batch {
    const { auth, alarms, storeTypes } = this;
    const { inForce: version, supported: supportedVersion } = this.versions;
    const { keys, table, changes, sessions } = parts;
    const isImporting = (): boolean => this.#isImporting;
    return new Batch({
      table,
      keys,
      auth,
      sessions,
      alarms,
      storeTypes,
      changes,
      version,
      supportedVersion,
      isImporting,
    });
  }

  #forecast(pause: WritePause, paused: Batch): ResultForecast<Outcome> | undefined {
    const forecast = pause.forecast();
    if (forecast === undefined) return undefined;
    const table = (): never => {
      throw new LatticeError("internal", "a forecast may change only keys and leases");
    };
    const sessions = this.sessions.forecast(paused.session);
    const batch = this.#newBatch({ keys: forecast.writer, table, changes: new BatchChanges(), sessions });
    return resultForecast(forecast, sessions, batch);
  }

  #announce(changes: BatchChanges): void {
    this.#revision = changes.revision;
    if (changes.areMembersNew || changes.areAlarmsNew || changes.isVersionNew || changes.isImportNew)
      this.#readRest();
    this.listener.applied(changes);
  }

  #openKeys(): KeySpace {
    const storage = this.#storage;
    const keys = new KeySpace((name) => storage.table(name));
    this.#revision = keys.revision;
    return keys;
  }

  #readRest(): void {
    this.#membership = readMembership(this.#storage.table(META_TABLE));
    this.#members = readMembers(this.#storage.table(MEMBERS_TABLE));
    this.#alarms = readAlarms(this.#storage.table(ALARMS_TABLE));
    this.#version = readVersion(this.#storage.table(STORES_TABLE));
    this.#isImporting = isUnderWay(readImport(this.#storage.table(META_TABLE)));
  }

  #versionsUpTo(supported: number): MachineVersions {
    const inForce = () => this.#version;
    const hasAlarm = () => this.#alarms.length > 0;
    return {
      supported,
      base: BASE_VERSION,
      get inForce() {
        return inForce();
      },
      // While an alarm is active, store requests are refused, and a new version is one of them.
      raise: (version) => (hasAlarm() ? [] : [versionRequest(version)]),
      raisedBy: versionRaisedBy,
    };
  }
}

/** A generator that is declared again for each batch would keep the batch in memory until the next full collection. */
function* applyEach(
  batch: Batch,
  work: {
    readonly committed: readonly Committed[];
    readonly results: Outcome[][];
    readonly isAwaited: (entry: EntryId, at: number) => boolean;
  },
): Steps<void> {
  const { committed, results, isAwaited } = work;
  for (const entry of committed) yield* batch.apply(entry, (results[results.length] = []), isAwaited);
}
