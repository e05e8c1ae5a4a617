/**
 * An open store. It connects a `Replica` to a real disk and clock, and shows it to other packages in four parts. Driver.
 *
 *   history   the signed writes
 *   roster    the members, and what each may do
 *   state     what the writes mean
 *   gate      what may be done with the store now
 *
 * Every change passes `#guard`. A broken invariant or a damaged row there closes this store, and no other.
 */
import {
  Broadcast,
  checkCalls,
  LatticeError,
  signConnection,
  type Hash,
  type PubKey,
  type RejectReason,
  type StoreId,
} from "@lattice/model";
import { pause } from "@lattice/model/internal/waiting";
import { type weaver } from "@lattice/proto";
import type { Change, Gap, Methods, StoreType, Submitted } from "@lattice/store";
import type { RoleSource, SystemState } from "@lattice/systemstore";
import type { Agreement } from "../state/agreement.ts";
import { MissingType } from "../state/missing-type.ts";
import { assertAdmin } from "./assert-admin.ts";
import type { Projected } from "../state/projection.ts";
import { acceptChanges } from "./accept-changes.ts";
import { Announcer, type StoreListener } from "./announcer.ts";
import { CatchUp } from "./catch-up.ts";
import { CodeCheck } from "./code-check.ts";
import { DiskHealth } from "./disk-health.ts";
import { History } from "../history/history.ts";
import { GroupCommit } from "./group-commit.ts";
import type { Offered } from "../ingest/ingest-context.ts";
import { emptyReport, type IngestReport } from "../ingest/ingest-report.ts";
import type { Sealable } from "../base/cipher.ts";
import { CHANGES_PENDING_MAX } from "../base/limits.ts";
import type { WitnessLog } from "../log/log.ts";
import { Pacer } from "../base/pacer.ts";
import type { StorePlace } from "../base/place.ts";
import { PresenceBoard } from "./presence-board.ts";
import { Replica, type Outcome, type ReplicaOptions } from "../core/replica.ts";
import type { LogRows } from "../repair/sound-records.ts";
import { assertSameCode } from "../gate/assert-same-code.ts";
import type { Gate } from "../gate/gate.ts";
import type { OwnChain } from "../core/own-chain.ts";
import type { Roster } from "../core/roster.ts";
import { State } from "./state.ts";
import { statusOf, type StoreStatus } from "./status.ts";
import { Writer, type WriteOptions } from "./writer.ts";

export interface StoreOptions<Client> extends ReplicaOptions {
  readonly type: StoreType<Client> & Sealable;
  /** 8 bytes that identify this copy of the log, so that its stream positions are not valid in another copy. */
  readonly instance: Uint8Array;
  readonly place?: StorePlace;
  /** Called after the state is closed and synced, and before the log is closed. */
  readonly onStateClosed?: () => void;
}

/** An open store. Use `openStore` to get one. */
export class Store<Client = unknown> implements AsyncDisposable {
  readonly #options: StoreOptions<Client>;
  readonly #replica: Replica;
  readonly #changes = new Broadcast<Change<unknown> | Gap>({
    pendingMax: CHANGES_PENDING_MAX,
    gap: ({ position }) => ({ kind: "gap", position }),
  });
  readonly #announcer: Announcer;
  readonly #catchUp: CatchUp;
  readonly #codeCheck: CodeCheck;
  readonly #commits: GroupCommit;
  readonly #writer: Writer;
  readonly #rejected = new Map<RejectReason | "batch-rule", number>();
  readonly #beforeClose = new Set<() => Promise<void>>();
  #closed: Promise<void> | undefined;
  #failure: LatticeError | undefined;

  readonly history: History;
  readonly roster: Roster;
  /** Undefined if this node lacks the store type; see `MissingType`. */
  readonly state: State | undefined;
  readonly gate: Gate;
  /** Tell it about writes of this node that are elsewhere, so that the gate waits for them. */
  readonly ownChain: OwnChain;
  /** The typed methods of the store type's service. */
  readonly methods: Methods<Client>;
  /** The short-lived values of the members that are online. */
  readonly presence: PresenceBoard;

  constructor(options: StoreOptions<Client>) {
    const replica = new Replica({ ...options, checksCode: true });
    const changes = this.#changes;
    const guard = <T>(body: () => T): T => this.#guard(body);
    const fail = (error: LatticeError): void => this.fail(error);
    const announcer = new Announcer({ replica, changes, position: (at) => state.position(at) });
    const disk = new DiskHealth(announcer, replica.gate);
    const commits = new GroupCommit({
      ...options,
      replica,
      announcer,
      disk,
      fail,
      onTakenBack: () => changes.publish({ kind: "gap", position: state.position() }),
      onBehind: () => catchUp.runWhenDue(),
    });
    const parts = { ...options, replica, commits, guard };
    const codeCheck = new CodeCheck({ ...parts, commit: (projected) => this.#commitStep(() => projected) });
    const catchUp: CatchUp = new CatchUp({
      ...parts,
      codeCheck,
      disk,
      fail,
      hasFailed: () => this.#failure !== undefined,
      flushState: () => commits.flushStateAlone(),
      onEnd: async (projected) => {
        commits.note({ report: emptyReport(), projected: [projected] });
        await this.reconsider();
      },
    });
    const writer = new Writer(parts);
    const presence = new PresenceBoard({
      ...options,
      genesisHash: replica.genesisHash,
      isMember: (key) => replica.roster.can(key, "read"),
    });
    const assertOpen = (): void => this.#assertOpen();
    const state: State<Client> = new State({
      ...parts,
      changes,
      presence: options.type.cipher?.hidePresence(presence, replica.origin) ?? presence,
      writer,
      catchUp,
      assertOpen,
    });
    this.#options = options;
    this.#replica = replica;
    this.#announcer = announcer;
    this.#catchUp = catchUp;
    this.#codeCheck = codeCheck;
    this.#commits = commits;
    this.#writer = writer;
    this.history = new History({ ...parts, note: (outcome) => this.#noteOutcome(outcome), store: this });
    this.roster = replica.roster;
    this.state = options.type instanceof MissingType ? undefined : state;
    this.gate = replica.gate;
    this.ownChain = replica.ownChain;
    this.methods = state.methods;
    this.presence = presence;
    if (replica.isRoot) options.type.cipher?.follow(this);
  }

  get id(): StoreId {
    return this.#replica.storeId;
  }

  get genesisHash(): Hash {
    return this.#replica.genesisHash;
  }

  /** The identity that signs the writes of this copy. */
  get author(): PubKey {
    return this.#replica.self;
  }

  /** Genesis hash of the parent; undefined for a root store. */
  get parent(): Hash | undefined {
    const { parent } = this.#replica.genesis;
    return parent.length === 0 ? undefined : (parent as Hash);
  }

  get type(): StoreType<Client> {
    return this.#options.type;
  }

  get log(): WitnessLog {
    return this.#replica.log;
  }

  /** The tables of the log as they are stored. */
  get logRows(): LogRows {
    return this.#options.log;
  }

  get place(): StorePlace | undefined {
    return this.#options.place;
  }

  /** False once the store is closing or has failed. */
  get isOpen(): boolean {
    return this.#closed === undefined && this.#failure === undefined;
  }

  get system(): SystemState {
    return this.#replica.system;
  }

  /** The members of the root, for a child store. */
  get outerRoles(): RoleSource | undefined {
    return this.#options.roles;
  }

  get replica(): Replica {
    return this.#replica;
  }

  /** The log is on disk up to here, so sessions may send it. */
  get durableWseq(): number {
    return this.#commits.durableWseq;
  }

  /** Identifies this copy of the log. */
  get instance(): Uint8Array {
    return this.#options.instance;
  }

  /** The number of calls that wait for the next flush. */
  get waitingCount(): number {
    return this.#commits.waitingCount;
  }

  /** Counts of rejected intentions since the store was opened. */
  get rejectedByReason(): StoreStatus["rejected"] {
    return this.#rejected;
  }

  /** Reads the log and the state, so the store must be open. */
  status(): StoreStatus {
    return statusOf(this.#replica, { waitingCount: this.waitingCount, rejected: this.#rejected });
  }

  /** Signs a value that identifies a connection, to prove `author` to its other end. The signature is valid for nothing else. */
  prove(connection: Uint8Array): Uint8Array {
    return signConnection(this.#options.signer, connection);
  }

  /** Returns a function that removes the listener. */
  listen(listener: StoreListener): () => void {
    return this.#announcer.listen(listener);
  }

  /** Makes `close` wait for `release`, which must not fail. Returns a function that undoes this. */
  beforeClose(release: () => Promise<void>): () => void {
    this.#beforeClose.add(release);
    return () => this.#beforeClose.delete(release);
  }

  /** Projects the rest of the log in steps, with pauses for other work. Must be called once after opening. */
  catchUp(options: { signal?: AbortSignal; inBackground?: boolean } = {}): Promise<void> {
    return options.inBackground === true ? this.#catchUp.start() : this.#catchUp.run(options);
  }

  /** Starts or continues a rebuild in the background. Retries if the disk is full. */
  rebuildInBackground(): void {
    this.#catchUp.runInBackground();
  }

  /**
   * Writes one op of the store type and resolves when it is on disk. Throws `failed-precondition` if the
   * members have not agreed on the schema that it needs, because some of them could not read it. Throws
   * `unsupported-schema` if the store has moved on to a later version of a JSON type.
   */
  submit(payload: object): Promise<Submitted> {
    return (
      this.#options.type.cipher?.whenReady()?.then(() => this.submit(payload)) ?? this.#writer.submit(payload)
    );
  }

  /** Like `submit`, for the copy of a write. It keeps the `schema` of the original, so that the same rules judge it. */
  submitCopy(payload: object, schema: number): Promise<Submitted> {
    return (
      this.#options.type.cipher?.whenReady()?.then(() => this.submitCopy(payload, schema)) ??
      this.#writer.submit(payload, undefined, { schema })
    );
  }

  /** Writes an empty op of the store type that carries a sealed notice. The caller must know that the type ignores such an op. */
  submitNotice(notice: Uint8Array): Promise<Submitted> {
    const { cipher, payload } = this.#options.type;
    return (
      cipher?.whenReady()?.then(() => this.submitNotice(notice)) ??
      this.#writer.submit(payload.create(), undefined, { notice })
    );
  }

  /**
   * Raises the schema or level that the members have agreed on, in one flush. This cannot be undone, and
   * members with older software wait for an update. Throws `permission-denied` for a schema, unless this node is an admin.
   */
  async raise(agreement: Agreement): Promise<void> {
    if (agreement.schema !== undefined) assertAdmin(this, "upgrade the store");
    // After the raise, the earlier code could no longer open the store.
    if (agreement.schema !== undefined && agreement.acceptsChanges !== true) assertSameCode(this.gate);
    await this.#writer.raise(agreement);
  }

  /** Writes one op of the system, such as an invite. If it was not allowed, `system.voidReason` returns why. */
  async submitSystem(
    op: weaver.SystemOp["op"],
    { cites }: Pick<WriteOptions, "cites"> = {},
  ): Promise<Submitted> {
    const hidden = this.#options.type.cipher?.hideNames(op) ?? op;
    if (hidden instanceof Promise) return hidden.then(() => this.submitSystem(op, { cites }));
    const system = { schema: 1, op: hidden };
    return this.#writer.write({ op: { oneofKind: "system", system } }, { cites });
  }

  /** Like `submitSystem`, for an op with fields that the system table does not know, such as a checkpoint. */
  submitNote(system: weaver.SystemOp): Promise<Submitted> {
    return this.#writer.write({ op: { oneofKind: "system", system } });
  }

  /** Takes intentions from a peer. Resolves when the accepted ones are on disk. */
  async ingest(offered: readonly Offered[]): Promise<IngestReport> {
    const { report, durable } = this.beginIngest(offered);
    await durable;
    return report;
  }

  /** Like `ingest`, for callers that continue while the disk works. Nothing in the report counts if `durable` rejects. */
  beginIngest(offered: readonly Offered[]): { report: IngestReport; durable: Promise<void> } {
    const isSettled = this.#guard(() => this.#commits.isSettled);
    const { report, projected } = this.#guard(() => this.#replica.ingest(offered));
    // Every member passes on what it gets, so most batches bring nothing new.
    if (isSettled && report.duplicateCount === offered.length) return { report, durable: Promise.resolve() };
    // Objects that wait for the disk are expensive to collect. A stream that begins later finds these writes in the state.
    this.#noteOutcome({
      report: { ...report, witnessed: [] },
      projected: this.#changes.hasListeners ? projected : projected.map((step) => ({ ...step, events: [] })),
    });
    return { report, durable: this.#commits.commit() };
  }

  /** Accepts floating intentions whose time has come or whose authors are now members. */
  async reconsider(options: { rolesChanged?: boolean } = {}): Promise<void> {
    this.#guard(() =>
      this.#noteOutcome(
        options.rolesChanged ? this.#replica.rolesChanged() : this.#replica.reconsiderFloating(),
      ),
    );
    await this.#commits.commit();
  }

  /** Computes the store type's part of the state again, in the background. Until `after` has ended, only system ops are folded. */
  async reproject({ after }: { after?: Promise<unknown> } = {}): Promise<void> {
    if (after !== undefined) this.#catchUp.pauseFor(after);
    await this.#commitStep(() => this.#replica.projection.replace([]));
  }

  /**
   * Computes the state again with this code, and resolves when it is complete. This accepts the results of code that has
   * changed, on this copy only. For all members, use `acceptChanges`.
   */
  async rebuild(): Promise<void> {
    await this.#commitStep(() => this.#replica.projection.acceptCode());
    await this.#catchUp.rebuilt();
  }

  /**
   * Raises the store to this version of its type, and makes all members accept that it gives earlier writes other results.
   * Only an admin can, and it cannot be undone. Throws `failed-precondition` if a team's code has changed without a new version.
   */
  acceptChanges(): Promise<void> {
    return acceptChanges(this);
  }

  /**
   * Replays the log of a user's type while the store answers, and pauses the store if this code gives earlier writes other
   * results. Call it if a member with the same writes has another state. It replays at most once while the store is open.
   */
  checkCode(): Promise<void> {
    return this.#codeCheck.run();
  }

  /** Says that the opening has changed what the store shows; undefined if it has not. */
  get openingWarning(): string | undefined {
    if (!this.#codeCheck.wasMixed) return undefined;
    return `the state had results of other code for ${this.type.type}, and was rebuilt with this code: check the data, because earlier writes may count differently now`;
  }

  async #commitStep(step: () => Projected): Promise<void> {
    this.#guard(() => this.#noteOutcome({ report: emptyReport(), projected: [step()] }));
    await this.#commits.commit();
  }

  /** Lets all other work that is ready run. */
  turn(): Promise<void> {
    return pause(this.#options.clock, 0);
  }

  /** Returns a pacer for one piece of long work. */
  pacer(signal?: AbortSignal): Pacer {
    return new Pacer(this.#options.clock, signal);
  }

  /** Saves no more cached values, such as the columns of tables. Call it before `close` if the state will be deleted. */
  stopSaving(): void {
    this.state?.parts.caches.stop();
  }

  static {
    checkCalls("", this.prototype, { rejecting: { close: [] }, throwing: {} });
  }

  /** Waits for all writes to reach the disk, then closes the store. Can be called twice. */
  close(): Promise<void> {
    this.#closed ??= this.#close();
    return this.#closed;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  /** Throws if the log is no longer the one at its path, so that nothing is written beside it either. */
  assertInPlace(): void {
    this.#options.log.assertInPlace?.();
  }

  async #close(): Promise<void> {
    this.#changes.close();
    this.presence.close();
    for (const release of this.#beforeClose) await release();
    await this.#catchUp.idle();
    await this.#codeCheck.idle();
    await this.#commits.idle();
    try {
      await this.#closeState();
      this.#options.onStateClosed?.();
    } finally {
      await this.#options.log.close();
    }
  }

  async #closeState(): Promise<void> {
    try {
      await this.state?.parts.caches.close();
    } finally {
      this.replica.projection[Symbol.dispose]();
      await this.#options.state.close();
    }
  }

  #noteOutcome(outcome: Outcome): Outcome {
    for (const [reason, count] of outcome.report.rejectedByReason) {
      this.#rejected.set(reason, (this.#rejected.get(reason) ?? 0) + count);
    }
    this.#commits.note(outcome);
    return outcome;
  }

  #assertOpen(): void {
    if (this.#failure !== undefined) throw this.#failure;
    if (this.#closed !== undefined) throw new LatticeError("closed", "the store is closed");
  }

  #guard<T>(body: () => T): T {
    this.#assertOpen();
    try {
      this.#commits.forgetTakenBack();
      return body();
    } catch (error) {
      const wrapped = LatticeError.from(error);
      const isReplaced = wrapped.details["cause"] === "replaced";
      if (wrapped.code === "internal" || wrapped.code === "corrupt" || isReplaced) this.fail(wrapped);
      throw wrapped;
    }
  }

  /** Refuses all further calls with this error, and tells the listeners. */
  fail(error: LatticeError): void {
    if (this.#failure !== undefined) return;
    this.#failure = error;
    this.stopSaving();
    this.#changes.close();
    this.presence.close();
    this.#announcer.failed(error);
  }
}
