/**
 * Runs one replicated store: the driver around `Replica`, with real ports, and the methods of the store type.
 *
 * A state that is being rebuilt is never read. One that waits for newer software is read only on request.
 */
import {
  Broadcast,
  hlcFromMs,
  LatticeError,
  type Hash,
  type IntentionId,
  type PubKey,
  type RejectReason,
  type StoreId,
} from "@lattice/model";
import { type weaver } from "@lattice/proto";
import type { CallOptions, Change, Contest, Gap, Methods, StoreType, Submitted } from "@lattice/store";
import { Role, type RoleSource, type SystemState } from "@lattice/systemstore";
import { agreementOps, assertMayRaiseAlone, type Agreement } from "./agreement.ts";
import { Announcer, type StoreListener } from "./announcer.ts";
import { CatchUp } from "./catch-up.ts";
import { DiskHealth } from "./disk-health.ts";
import { encodeMessage } from "./encode-message.ts";
import { durableTips } from "./durable-tips.ts";
import type { FingerprintTree } from "./fingerprint-tree.ts";
import { GroupCommit } from "./group-commit.ts";
import type { Offered } from "./ingest.ts";
import { emptyReport, type IngestReport } from "./ingest-report.ts";
import { CHANGES_PENDING_MAX, RAISE_AHEAD_MS } from "./limits.ts";
import type { WitnessLog } from "./log.ts";
import { Pacer } from "./pacer.ts";
import type { StorePlace } from "./place.ts";
import { runPipeline, type Pipelined, type PipelinedCall } from "./pipeline.ts";
import { PresenceBoard } from "./presence-board.ts";
import type { Projected } from "./projection.ts";
import { Replica, type Outcome, type ReplicaOptions } from "./replica.ts";
import type { LogRows } from "./sound-records.ts";
import type { TableSum } from "./state-ledger.ts";
import type { Tip } from "./tips.ts";
import { TypeMethods, type FileHolder } from "./type-methods.ts";
import type { Redating } from "./withheld.ts";

export interface StoreOptions<Client> extends ReplicaOptions {
  readonly type: StoreType<Client>;
  /** 8 bytes that identify this copy of the log, so that its stream positions are not valid in another copy. */
  readonly instance: Uint8Array;
  readonly place?: StorePlace;
  /** Called after the state is closed and synced, and before the log is closed. */
  readonly onStateClosed?: () => void;
}

interface SubmitOptions {
  readonly onWritten?: ((written: Submitted) => void) | undefined;
  /** See `Replica.submit`. */
  readonly cites?: readonly IntentionId[] | undefined;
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
  readonly #disk: DiskHealth;
  readonly #catchUp: CatchUp;
  readonly #commits: GroupCommit;
  readonly #rejected = new Map<RejectReason | "batch-rule", number>();
  #closed: Promise<void> | undefined;
  #failure: LatticeError | undefined;
  #isIndexing = false;

  readonly #methods: TypeMethods<Client>;

  /** The typed methods of the store type's service. */
  readonly methods: Methods<Client>;
  /** The short-lived values of the members that are online. */
  readonly presence: PresenceBoard;

  constructor(options: StoreOptions<Client>) {
    this.#options = options;
    this.#replica = new Replica(options);
    this.presence = new PresenceBoard({
      ...options,
      genesisHash: this.genesisHash,
      isMember: (key) => this.#replica.roles.roleNow(key) !== Role.UNSPECIFIED,
    });
    this.#methods = new TypeMethods({
      presence: this.presence,
      replica: this.#replica,
      type: options.type,
      instance: options.instance,
      changes: this.#changes,
      submit: (payload) => this.submit(payload),
      assertOpen: () => this.#assertOpen(),
      whenReadable: (call) => this.#catchUp.whenReadable(call),
    });
    this.#announcer = new Announcer({
      replica: this.#replica,
      changes: this.#changes,
      position: (at) => this.#methods.position(at),
    });
    this.#disk = new DiskHealth(this.#announcer);
    this.#catchUp = new CatchUp({
      replica: this.#replica,
      flushState: () => this.#commits.flushStateAlone(),
      clock: options.clock,
      guard: (body) => this.#guard(body),
      onEnd: (projected) => this.#endCatchUp(projected),
      onError: (error) => this.#noteRebuildError(error),
    });
    this.#commits = new GroupCommit({
      ...options,
      replica: this.#replica,
      announcer: this.#announcer,
      disk: this.#disk,
      onTakenBack: () => this.#changes.publish({ kind: "gap", position: this.#methods.position() }),
      onBehind: () => this.rebuildInBackground(),
      fail: (error) => this.fail(error),
    });
    this.methods = this.#methods.bound;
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

  /** The tips of everything that is on disk and that other nodes may see. */
  durableTips(): readonly Tip[] {
    return this.#guard(() => durableTips(this.log, this.#replica.offered.tips(), this.durableWseq));
  }

  /** Identifies this copy of the log. */
  get instance(): Uint8Array {
    return this.#options.instance;
  }

  get isDiskFull(): boolean {
    return this.#disk.problem !== undefined;
  }

  /** Why writes are refused and what to do; undefined while the disk works. */
  get diskProblem(): string | undefined {
    return this.#disk.problem;
  }

  /** The number of calls that wait for the next flush. */
  get waitingCount(): number {
    return this.#commits.waitingCount;
  }

  /** Counts of rejected intentions since the store was opened. */
  get rejectedByReason(): ReadonlyMap<RejectReason | "batch-rule", number> {
    return this.#rejected;
  }

  /** Returns a function that removes the listener. */
  listen(listener: StoreListener): () => void {
    return this.#announcer.listen(listener);
  }

  /** Projects the rest of the log in steps, with pauses for other work. Must be called once after opening. */
  catchUp(options: { signal?: AbortSignal; inBackground?: boolean } = {}): Promise<void> {
    return options.inBackground === true ? this.#catchUp.start() : this.#catchUp.run(options);
  }

  async #endCatchUp(projected: Projected): Promise<void> {
    this.#commits.note({ report: emptyReport(), projected: [projected] });
    await this.reconsider();
  }

  /** Whether the state is being rebuilt, for example after an update of the store type. Calls wait for it. */
  get isRebuilding(): boolean {
    return this.#replica.projection.isRebuilding;
  }

  /** Starts or continues a rebuild in the background. Retries if the disk is full. */
  rebuildInBackground(): void {
    this.#catchUp.runInBackground();
  }

  /** Returns whether to retry a rebuild in the background. */
  #noteRebuildError(error: unknown): boolean {
    const { code } = LatticeError.from(error);
    if (code === "closed" || this.#failure !== undefined) return false;
    if (code === "disk-full") this.#disk.noteFailure(error);
    else this.fail(LatticeError.from(error));
    return code === "disk-full";
  }

  /** Resolves when the state is complete, however long that takes. */
  rebuilt(): Promise<void> {
    return this.#catchUp.rebuilt();
  }

  /** Calls `read` at a moment when the state is complete. Damage that it finds does not close the store. */
  async readComplete<T>(read: () => T, { signal }: { signal?: AbortSignal | undefined }): Promise<T> {
    while (this.#guard(() => this.isRebuilding)) await this.#catchUp.rebuilt(signal);
    return read();
  }

  /**
   * Writes one op of the store type and resolves when it is on disk. Throws `failed-precondition` if the
   * members have not agreed on the schema that it needs, because some of them could not read it.
   */
  submit(payload: object): Promise<Submitted> {
    return this.#submitPayload(payload);
  }

  async #submitPayload(payload: object, onWritten?: (written: Submitted) => void): Promise<Submitted> {
    if (this.#replica.isLeaving?.() === true) {
      this.#replica.assertMayWrite();
      throw new LatticeError(
        "permission-denied",
        "this node is leaving the store, so it takes no new writes",
      );
    }
    const { type } = this.#options;
    const schema = type.schemaOf?.(payload) ?? type.schema;
    let raising: Promise<void> | undefined;
    if (schema > this.system.schemaNow()) {
      assertMayRaiseAlone(this.#replica, type.type, schema);
      raising = this.raise({ schema });
    }
    const app = { schema, payload: encodeMessage(type.payload, payload) };
    const submitting = this.#submit({ op: { oneofKind: "app", app } }, { onWritten });
    if (raising === undefined) return await submitting;
    // One flush writes both, so they are durable together or not at all.
    const [submitted] = await Promise.all([submitting, raising]);
    return submitted;
  }

  /**
   * Raises the schema or level that the members have agreed on, in one flush. This cannot be undone, and
   * members with older software wait for an update. The raise is dated slightly ahead, so that it sorts after
   * concurrent writes of others. Otherwise the first release would rebuild its state.
   */
  async raise(agreement: Agreement): Promise<void> {
    this.#options.hlc.witness(hlcFromMs(this.#options.clock.now() + RAISE_AHEAD_MS));
    await Promise.all(agreementOps(agreement).map((op) => this.#submit({ op })));
  }

  /** Writes one op of the system, such as an invite. If it was not allowed, `system.voidReason` returns why. */
  async submitSystem(
    op: weaver.SystemOp["op"],
    { cites }: Pick<SubmitOptions, "cites"> = {},
  ): Promise<Submitted> {
    const system = { schema: 1, op };
    return this.#submit({ op: { oneofKind: "system", system } }, { cites });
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

  /**
   * Must be called when a session begins, which then sends all writes. Resolves when earlier writes may be
   * sent too, except those that peers would hold back.
   */
  async beginSession(): Promise<void> {
    this.#replica.withheld.countSession(1);
    await this.release();
  }

  endSession(): void {
    this.#replica.withheld.countSession(-1);
  }

  /** Releases withheld writes that peers would now accept, because time has passed or clocks were compared. */
  async release(): Promise<void> {
    // Another copy of this log may have sent these writes with other timestamps. They are on their way here.
    if (this.#replica.isBehindItself) return;
    const { withheld, offered } = this.#replica;
    const hasReleased = this.#guard(() => withheld.release());
    // An earlier release may still be on its way to the disk. Until then, peers would take this node for up to date.
    if (hasReleased || offered.hidden !== offered.unoffered) await this.#commits.commit();
  }

  /** See `Withheld.releaseAll`. */
  async releaseAll(): Promise<void> {
    this.#guard(() => this.#replica.withheld.releaseAll());
    await this.#commits.commit();
  }

  /** See `Withheld.noteExported`. */
  async noteExported(): Promise<void> {
    this.#guard(() => this.#replica.withheld.noteExported());
    await this.#commits.commit();
  }

  /** See `Withheld.redate`. Memory is up to date when this returns, and the disk when it resolves. */
  async redate(redating: Redating): Promise<void> {
    const { projected } = this.#guard(() => this.#noteOutcome(this.#replica.redate(redating)));
    if (projected.length > 0) await this.#commits.commit();
  }

  /**
   * Calls `read` with the ids of all intentions that other nodes may see, to compare them with a peer's. Brings their index
   * up to date first, with pauses for other work.
   */
  async readOfferedIds<T>(read: (ids: FingerprintTree) => T): Promise<T> {
    for (;;) {
      const ids = this.#guard(() => this.#replica.offeredIds.advance());
      if (ids !== undefined) return read(ids);
      // This keeps the unwritten part of a long index small.
      await this.#commits.commit();
      await this.turn();
    }
  }

  /** Spares the next `readOfferedIds` a long wait. */
  indexInBackground(): void {
    if (this.#isIndexing || !this.#guard(() => this.#replica.offeredIds.isFarBehind)) return;
    this.#isIndexing = true;
    this.readOfferedIds(() => undefined)
      // The next comparison meets the same error and reports it.
      .catch(() => undefined)
      .finally(() => (this.#isIndexing = false));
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

  /** Lets commands get the content of files, which the kernel does not keep. */
  useFileHolder(holder: FileHolder): void {
    this.#methods.useFileHolder(holder);
  }

  /** Runs a unary method by name. The request and the response are messages of that method. */
  call(name: string, request: object, options: CallOptions = {}): Promise<object> {
    return this.#methods.call(name, request, options);
  }

  /**
   * Runs unary methods in order, up to the first error, and lets their writes share flushes. Resolves when the
   * writes are on disk.
   */
  pipeline<Reply>(
    calls: Iterable<PipelinedCall<Reply>>,
    options: CallOptions = {},
  ): Promise<Pipelined<Reply>> {
    return runPipeline(calls, {
      call: ({ name, request }, submit) => this.#methods.call(name, request, { ...options, submit }),
      submit: (payload, onWritten) => this.#submitPayload(payload, onWritten),
      has: (id) => this.#guard(() => this.log.has(id)),
      gather: () => this.#commits.gather(this.turn()),
      clock: this.#options.clock,
    });
  }

  /** Runs a streaming method by name. */
  subscribe(name: string, request: object, options: CallOptions = {}): AsyncIterable<object> {
    return this.#methods.subscribe(name, request, options);
  }

  /** Returns the values that compete for one item. Throws `unimplemented` if the store type has no conflicts. */
  explain(subject: Uint8Array): Contest {
    return this.#methods.explain(subject);
  }

  /** Lets all other work that is ready run. */
  turn(): Promise<void> {
    return new Promise((resolve) => this.#options.clock.after(0, resolve));
  }

  /** Returns a pacer for one piece of long work. */
  pacer(signal?: AbortSignal): Pacer {
    return new Pacer(this.#options.clock, signal);
  }

  /** The digest of each table of the state. */
  tableSums(): TableSum[] {
    return this.#replica.projection.tableSums();
  }

  /** A hash of the state. Nodes with the same set have the same digest. */
  digest(): Hash {
    return this.#replica.projection.digest();
  }

  /** Waits for all writes to reach the disk, then closes the store. Can be called twice. */
  close(): Promise<void> {
    this.#closed ??= this.#close();
    return this.#closed;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  async #close(): Promise<void> {
    this.#changes.close();
    this.presence.close();
    await this.#catchUp.idle();
    await this.#commits.idle();
    try {
      await this.#options.state.close();
      this.#options.onStateClosed?.();
    } finally {
      await this.#options.log.close();
    }
  }

  async #submit(ops: weaver.Ops, { onWritten, cites }: SubmitOptions = {}): Promise<Submitted> {
    const { intention, outcome } = this.#guard(() =>
      this.#replica.submit(ops, { sign: this.#commits.waitingCount === 0, cites }),
    );
    this.#commits.note(outcome);
    const submitted = { id: intention.id, hash: intention.hash };
    onWritten?.(submitted);
    await this.#commits.commit();
    return submitted;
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

  /** Closes this store, and no other, if an invariant is broken or a row is damaged. */
  #guard<T>(body: () => T): T {
    this.#assertOpen();
    try {
      this.#commits.forgetTakenBack();
      return body();
    } catch (error) {
      const wrapped = LatticeError.from(error);
      if (wrapped.code === "internal" || wrapped.code === "corrupt") this.fail(wrapped);
      throw wrapped;
    }
  }

  /** Refuses all further calls with this error, and tells the listeners. */
  fail(error: LatticeError): void {
    if (this.#failure !== undefined) return;
    this.#failure = error;
    this.#changes.close();
    this.presence.close();
    this.#announcer.failed(error);
  }
}
