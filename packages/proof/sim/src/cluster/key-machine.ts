/**
 * The state machine of simulated clusters: the key space that ships, on memory storage that keeps only its
 * last checkpoint in a crash.
 */
import type { LeaseChange } from "@lattice/cluster/leases";
import { STORE_TABLES, type StoreChange } from "@lattice/cluster/stores";
import { etcdserverpb, EtcdError } from "@lattice/etcd-proto";
import {
  dumpTables,
  finish,
  KeySpace,
  MVCC_TABLES,
  TableRestore,
  type Forecast,
  type KeySpaceWriter,
  type Steps,
} from "@lattice/mvcc";
import { logIndex, NO_INDEX, NO_TERM, PackReader, PackWriter, term, type EntryId } from "@lattice/raft";
import {
  tooOld,
  type ApplyPause,
  type Committed,
  type MachineVersions,
  type ResultForecast,
  type StateMachine,
  type StateView,
} from "@lattice/raft-node";
import { MemoryStorage, type Table, type TableReader } from "@lattice/storage";
import { applyToStore, isStoreRequest, type StoreAnswer } from "./chain-store.ts";
import { applyLeaseRequest, isLeaseRequest } from "./lease-requests.ts";
import { SUPPORTED_VERSIONS } from "./releases.ts";

const META_TABLE = "meta";
const TABLES = [...MVCC_TABLES, ...STORE_TABLES, META_TABLE];
const APPLIED_KEY = Uint8Array.of(1);
const VERSION_KEY = Uint8Array.of(2);
/** The first byte of requests that raise the cluster version. No other request starts with it. */
const RAISE = 0xff;

/** The result of a request, with the revision and the cluster version at which it was applied. */
export interface KeyAnswer {
  readonly revision: number;
  readonly version: number;
  readonly response: etcdserverpb.TxnResponse | EtcdError;
  readonly leases?: readonly LeaseChange[];
  readonly store?: StoreAnswer;
}

/** Called after an entry was applied, with the result of each of its requests. */
export type OnApplied = (entry: Committed, answers: readonly KeyAnswer[]) => void;

/** Short steps make ordinary requests long. */
export interface Stepping {
  readonly keysPerStep: number | undefined;
  readonly paused: () => void;
}

/** Keeps a server's state while its process restarts. */
export class MachineDisk {
  readonly #disk: () => Promise<void>;
  storage: MemoryStorage;
  staged: { readonly id: EntryId; readonly storage: MemoryStorage } | undefined;

  /** `disk`: a checkpoint waits for it, and fails if it fails. */
  constructor(disk: () => Promise<void>) {
    this.#disk = disk;
    this.storage = this.newStorage();
  }

  newStorage(): MemoryStorage {
    return new MemoryStorage({ tables: TABLES, disk: this.#disk, durability: "checkpoint" });
  }

  /** Call it after a crash. The copy is durable before anything else happens. */
  copy(): MemoryStorage {
    let isCopied = false;
    const disk = async (): Promise<void> => (isCopied ? this.#disk() : undefined);
    const copy = new MemoryStorage({ tables: TABLES, disk, durability: "checkpoint" });
    const restore = new TableRestore(copy);
    for (const piece of dumpTables((name) => this.storage.table(name), TABLES)) restore.add(piece);
    restore.end();
    void copy.checkpoint().then(() => (isCopied = true));
    return copy;
  }

  /** A damaged state is set aside, together with a staged one. */
  lose(): void {
    this.storage = this.newStorage();
    this.staged = undefined;
  }

  crash(): void {
    this.storage = this.storage.crash();
    if (this.staged !== undefined) this.staged = { ...this.staged, storage: this.staged.storage.crash() };
  }
}

export class KeyMachine implements StateMachine<KeyAnswer> {
  readonly #disk: MachineDisk;
  readonly #onApplied: OnApplied;
  readonly #supportedVersion: number;
  #applied: EntryId;
  stepping: Stepping = { keysPerStep: undefined, paused: () => {} };
  /** As in a real member, it learns of ops at each pause, because commands see them from then on. */
  onStoreChanges: (changes: readonly StoreChange[]) => void = () => {};
  readonly #storeChanges: StoreChange[] = [];

  /** Throws if this release does not support the version of the state. */
  constructor(disk: MachineDisk, supportedVersion: number, onApplied: OnApplied) {
    this.#disk = disk;
    this.#supportedVersion = supportedVersion;
    this.#onApplied = onApplied;
    this.#applied = readApplied(disk.storage);
    this.#requireSupport(this.versions.inForce);
  }

  get versions(): MachineVersions {
    return {
      inForce: readVersion(this.#disk.storage.table(META_TABLE)),
      supported: this.#supportedVersion,
      base: SUPPORTED_VERSIONS.earlier,
      raise: (version) => [Uint8Array.of(RAISE, version)],
      raisedBy: versionRaisedBy,
    };
  }

  get applied(): EntryId {
    return this.#applied;
  }

  get keys(): KeySpace {
    const { storage } = this.#disk;
    return new KeySpace((name) => storage.table(name));
  }

  table(name: string): TableReader {
    return this.#disk.storage.table(name);
  }

  apply(committed: readonly Committed[]): readonly (readonly KeyAnswer[])[] {
    return finish(this.applyInSteps(committed));
  }

  *applyInSteps(
    committed: readonly Committed[],
  ): Generator<ApplyPause<KeyAnswer>, readonly (readonly KeyAnswer[])[]> {
    const last = committed.at(-1)!.id;
    const answers: KeyAnswer[][] = [];
    const pauses = this.keys.writeInSteps(
      this.#disk.storage,
      (writer, table) => this.#answerAll({ writer, table, meta: table(META_TABLE) }, committed, answers),
      this.stepping,
    );
    for (const pause of pauses) {
      this.onStoreChanges(this.#storeChanges.splice(0));
      this.stepping.paused();
      yield { results: answers, forecast: () => this.#forecast(pause.forecast()) };
    }
    this.#applied = last;
    this.onStoreChanges(this.#storeChanges.splice(0));
    for (const [at, entry] of committed.entries()) this.#onApplied(entry, answers[at]!);
    return answers;
  }

  async checkpoint(): Promise<EntryId> {
    const applied = this.#applied;
    await this.#disk.storage.checkpoint();
    return applied;
  }

  view(): StateView {
    const view = this.#disk.storage.view();
    return {
      id: readApplied(view),
      async *pieces() {
        yield* dumpTables((name) => view.table(name), TABLES);
      },
      async [Symbol.asyncDispose]() {
        view.close();
      },
    };
  }

  async stage(id: EntryId, pieces: AsyncIterable<Uint8Array>): Promise<void> {
    this.#disk.staged = undefined;
    const storage = this.#disk.newStorage();
    const restore = new TableRestore(storage);
    for await (const piece of pieces) restore.add(piece);
    restore.end();
    await storage.checkpoint();
    this.#disk.staged = { id, storage };
  }

  get stagedId(): EntryId | undefined {
    return this.#disk.staged?.id;
  }

  async adopt(): Promise<void> {
    const before = this.#disk.storage;
    this.#disk.storage = this.#disk.staged!.storage;
    this.#disk.staged = undefined;
    this.#applied = readApplied(this.#disk.storage);
    await before.close();
    this.#requireSupport(this.versions.inForce);
  }

  async unstage(): Promise<void> {
    this.#disk.staged = undefined;
  }

  /** The `MachineDisk` outlives the process, so there is nothing to close. */
  async close(): Promise<void> {}

  *#answerAll(writing: Writing, committed: readonly Committed[], answers: KeyAnswer[][]): Steps<void> {
    writing.meta.put(APPLIED_KEY, encodeId(committed.at(-1)!.id));
    for (const entry of committed) {
      answers.push([]);
      for (const bytes of entry.kind === "requests" ? entry.requests : [])
        answers
          .at(-1)!
          .push(
            isLeaseRequest(bytes)
              ? leaseAnswer(
                  writing.writer,
                  writing.meta,
                  applyLeaseRequest(writing.writer, bytes, entry.id.term),
                )
              : yield* this.#answer(writing, bytes),
          );
    }
  }

  #forecast(forecast: Forecast | undefined): ResultForecast<KeyAnswer> | undefined {
    if (forecast === undefined) return undefined;
    const { inForce: version } = this.versions;
    return (bytes) => {
      if (versionRaisedBy(bytes) !== undefined || isLeaseRequest(bytes) || isStoreRequest(bytes))
        return "unknown";
      const { writer } = forecast;
      const response = forecast.run(writer.txnInSteps(etcdserverpb.TxnRequest.fromBinary(bytes), Infinity));
      return response === undefined
        ? "unknown"
        : { result: { revision: writer.revision, version, response } };
    };
  }

  *#answer({ writer, table, meta }: Writing, bytes: Uint8Array): Steps<KeyAnswer> {
    if (isStoreRequest(bytes)) {
      const version = readVersion(meta);
      const store = applyToStore(table, bytes, version);
      this.#storeChanges.push(...store.changes);
      return { revision: writer.revision, version, response: etcdserverpb.TxnResponse.create(), store };
    }
    const raised = versionRaisedBy(bytes);
    if (raised !== undefined) {
      this.#requireSupport(raised);
      meta.put(VERSION_KEY, Uint8Array.of(Math.max(raised, readVersion(meta))));
    }
    const request = raised === undefined ? etcdserverpb.TxnRequest.fromBinary(bytes) : NO_REQUEST;
    writer.pace.spend(1);
    const response = yield* writer.txnInSteps(request, Infinity);
    return { revision: writer.revision, version: readVersion(meta), response };
  }

  #requireSupport(version: number): void {
    const supported = this.#supportedVersion;
    if (version > supported) throw tooOld({ inForce: version, supported });
  }
}

interface Writing {
  readonly writer: KeySpaceWriter;
  readonly table: (name: string) => Table;
  readonly meta: Table;
}

const NO_REQUEST = etcdserverpb.TxnRequest.create();

function leaseAnswer({ revision }: KeySpaceWriter, meta: Table, done: LeaseChange[] | EtcdError): KeyAnswer {
  const answer = { revision, version: readVersion(meta) };
  if (done instanceof EtcdError) return { ...answer, response: done };
  return { ...answer, response: etcdserverpb.TxnResponse.create(), leases: done };
}

export function versionRaisedBy([kind, version]: Uint8Array): number | undefined {
  return kind === RAISE ? version : undefined;
}

function readVersion(meta: TableReader): number {
  return meta.get(VERSION_KEY)?.[0] ?? 1;
}

function readApplied(tables: { table(name: string): TableReader }): EntryId {
  const row = tables.table(META_TABLE).get(APPLIED_KEY);
  if (row === undefined) return { index: NO_INDEX, term: NO_TERM };
  const reader = new PackReader(row);
  return { index: logIndex(reader.uint()), term: term(reader.uint()) };
}

function encodeId(id: EntryId): Uint8Array {
  const to = new PackWriter();
  to.uint(id.index);
  to.uint(id.term);
  return new Uint8Array(to.written);
}
