/**
 * What the writes of a store mean: the tables of its type, and the commands, queries and streams on them. Driver.
 *
 * The state is a fold of the history, and only a node that knows the type can compute it. So `Store.state` may be undefined,
 * and code that only stores and forwards writes must work without it.
 *
 * Calls never read a state that is being rebuilt. One that waits for newer software is read only on request.
 */
import {
  concatBytes,
  equalBytes,
  HASH_BYTES,
  LatticeError,
  readSeqBe,
  u64be,
  type Broadcast,
  type FileRef,
  type IntentionId,
  type Clock,
  type Hash,
} from "@lattice/model";
import { pause } from "@lattice/model/internal/waiting";
import type { Storage } from "@lattice/storage";
import { checkingRequests } from "@lattice/store";
import type {
  CallOptions,
  Change,
  CommandContext,
  Contest,
  Gap,
  Methods,
  Op,
  Presence,
  QueryContext,
  StateReader,
  StoreMethod,
  StoreType,
  StreamContext,
  Submitted,
} from "@lattice/store";
import { cipherOf } from "../base/cipher.ts";
import { StateSummaries } from "../compare/state-summaries.ts";
import { appliedWrites } from "./applied-writes.ts";
import { assertMayCall, ownRole } from "./call-permission.ts";
import { usableSchema } from "../state/agreement.ts";
import { decodeOps } from "../state/decode-ops.ts";
import { noStateError } from "../state/missing-type.ts";
import { decodeOp } from "../state/payload.ts";
import { PoisonReason } from "../state/poison-reasons.ts";
import type { Projected } from "../state/projection.ts";
import type { Replica } from "../core/replica.ts";
import type { Cipher, Sealable } from "../base/cipher.ts";
import { toMessage } from "../base/to-message.ts";
import type { TableSum } from "../state/state-metadata.ts";
import type { CatchUp } from "./catch-up.ts";
import type { GroupCommit } from "./group-commit.ts";
import { runPipeline, type Pipelined, type PipelinedCall } from "./pipeline.ts";
import { StateCaches } from "./state-caches.ts";
import type { Writer } from "./writer.ts";

const INSTANCE_BYTES = 8;

/** See `CommandContext.holdFile`. */
type FileHolder = (file: FileRef, signal: AbortSignal | undefined) => Promise<boolean>;

interface StateOptions<Client> {
  readonly replica: Replica;
  readonly type: StoreType<Client>;
  /** See `StoreOptions`. */
  readonly instance: Uint8Array;
  readonly state: Storage;
  readonly changes: Broadcast<Change<unknown> | Gap>;
  readonly presence: Presence;
  readonly clock: Clock;
  readonly writer: Writer;
  readonly commits: GroupCommit;
  readonly catchUp: CatchUp;
  readonly assertOpen: () => void;
  readonly guard: <T>(body: () => T) => T;
}

interface UnaryOptions extends CallOptions {
  /** Replaces the store's own `submit` for this call. */
  readonly submit?: CommandContext<unknown>["submit"];
  /** Called as soon as the log has a write of this call, unless `submit` is given. */
  readonly onWritten?: (written: Submitted, seq: number) => void;
}

/** What calls on an earlier state share with those on today's. */
interface StateParts {
  readonly clock: Clock;
  readonly caches: Pick<StateCaches, "close" | "stop">;
  readonly queryContext: QueryContext<unknown>;
  readonly commandContext: (options: Cancellable) => CommandContext<unknown>;
  /** Resolves when no rebuild is in progress. Throws if the store is closed or may not be read. */
  readonly whenReadable: (options: Cancellable) => Promise<void>;
}

interface Cancellable {
  readonly signal?: AbortSignal | undefined;
}

/** Returns the state of a store. Throws `failed-precondition` if this node has none. */
export function stateOf({ state }: { readonly state: State | undefined }): State {
  if (state === undefined) throw noStateError();
  return state;
}

export class State<Client = unknown> {
  readonly #options: StateOptions<Client>;
  readonly #replica: Replica;
  readonly #queryContext: QueryContext<unknown>;
  readonly #commandContext: CommandContext<unknown>;
  readonly #caches: StateCaches;
  #fileHolder: FileHolder | undefined;

  /** The typed methods of the store type's service. */
  readonly methods: Methods<Client>;
  /** Compares this state with those of other members. */
  readonly summaries: StateSummaries;

  constructor(options: StateOptions<Client>) {
    this.#options = options;
    this.#replica = options.replica;
    this.#caches = new StateCaches({
      ...options,
      position: () => this.position(),
      opsSince: (position) => this.#opsSince(position),
    });
    this.#queryContext = {
      read: this.#replica.projection.app,
      op: (id) => this.#op(id),
      cutOp: (id) => this.cutOp(id),
      appliedWrites: () => appliedWrites(this.#replica.log, this.#replica.projection),
      hasWindow: this.#replica.log.windowMs !== undefined,
      log: {
        idBefore: (id) => {
          const [before] = this.#replica.log.idsBackwards(id);
          return before;
        },
        isPruned: () => this.#replica.log.snapshot !== undefined,
      },
      cached: (cache) => this.#caches.get(cache),
      presence: options.presence,
      circles: cipherOf(options)?.circles,
      pause: async () => {
        await pause(options.clock, 0);
        options.assertOpen();
        await options.catchUp.whenReadable({ stale: true });
      },
    };
    this.#commandContext = {
      ...this.#queryContext,
      author: this.#replica.self,
      get role() {
        return ownRole(options.replica);
      },
      get person() {
        return options.replica.roster.person;
      },
      get schema() {
        return usableSchema(options.replica, options.type);
      },
      submit: (payload) => options.writer.submit(payload as object),
      pause: async () => {
        await pause(options.clock, 0);
        await this.#whenWritable({});
      },
    };
    this.methods = this.#bind();
    this.summaries = new StateSummaries({ ...options, isComplete: () => this.isComplete });
  }

  /** Whether the state shows every write: it is not being rebuilt, and waits neither for newer software nor for a key. */
  get isComplete(): boolean {
    const { projection, gate } = this.#replica;
    if (projection.isRebuilding || projection.replays.isDeferring) return false;
    return !gate.find("needs-update") && !gate.find("locked");
  }

  /** Whether some writes have not even been searched for system ops. */
  get isSystemBehind(): boolean {
    return this.#replica.projection.isSystemBehind;
  }

  /** Resolves when no rebuild is in progress, however long that takes. */
  rebuilt(): Promise<void> {
    return this.#options.catchUp.rebuilt();
  }

  /** See `Replays.isDeferring`. */
  get isDeferring(): boolean {
    return this.#replica.projection.replays.isDeferring;
  }

  /** Tells an ordered type that no more late writes are about to come. Reads from now on see those that have come. */
  endDeferral(): void {
    this.#options.catchUp.endDeferral();
  }

  /** Resolves when an ordered type has merged all writes, or has failed to. Undefined if there is nothing to wait for. */
  whenMerged(): Promise<void> | undefined {
    const { type, catchUp } = this.#options;
    if (type.ordering === undefined || !catchUp.mustCatchUp()) return undefined;
    // The store reports its own failure, and the state then stays incomplete.
    return catchUp.rebuilt().catch(() => undefined);
  }

  /** Calls `read` at a moment when no rebuild is in progress. Damage that it finds does not close the store. */
  async readComplete<T>(read: () => T, { signal }: { signal?: AbortSignal | undefined }): Promise<T> {
    const { guard, catchUp } = this.#options;
    while (guard(() => catchUp.mustCatchUp())) await catchUp.rebuilt(signal);
    return read();
  }

  /** The store type's tables as they are now. Reading them does not ask the gate. */
  get tables(): StateReader {
    return this.#replica.projection.app;
  }

  /** A hash of the state. Nodes with the same set have the same digest. It is all zeros within a replay. */
  digest(): Hash {
    const { projection } = this.#replica;
    return projection.replays.isUnfinished ? (new Uint8Array(HASH_BYTES) as Hash) : projection.digest();
  }

  /** The digest of each table. */
  tableSums(): TableSum[] {
    return this.#replica.projection.tableSums();
  }

  /** A digest of one of `tables`, which may be an index. It matches the rows while the state is complete. */
  digestOf(table: string): Uint8Array {
    return this.#replica.projection.appSum(table);
  }

  /** Why a write of the store type has no effect; undefined if it has one. */
  poisonReason(id: IntentionId): string | undefined {
    return this.#replica.projection.poisonReason(id);
  }

  /** Whether an ordered type refuses this write at present. Unlike poison, a late write can change that. */
  isRefusedNow(id: IntentionId): boolean {
    return this.#options.type.ordering?.isRefused(this.#replica.projection.app, id) === true;
  }

  /** The writes that revocations have cut, and a value that changes with them; undefined if there are none. */
  cutWrites(): { readonly version: Uint8Array; ids(): Iterable<IntentionId> } | undefined {
    const { projection } = this.#replica;
    const version = projection.cuts();
    return version && { version, ids: () => projection.cutIds() };
  }

  /** A cut write as its store type sees it. Undefined if it is not cut, not in the log, or does not open. */
  cutOp(id: IntentionId): Op<unknown> | undefined {
    return this.#op(id, PoisonReason.cut);
  }

  /** Only for the kernel. */
  get parts(): StateParts {
    const { clock, assertOpen, catchUp } = this.#options;
    return {
      clock,
      caches: this.#caches,
      queryContext: this.#queryContext,
      commandContext: (options) => this.#commandContextOf(withoutStale(options)),
      whenReadable: async (options) => {
        options.signal?.throwIfAborted();
        assertOpen();
        await catchUp.whenCurrent(options);
        assertOpen();
      },
    };
  }

  /** Lets commands get the content of files, which the kernel does not keep. */
  useFileHolder(holder: FileHolder): void {
    this.#fileHolder = holder;
  }

  /** Runs a unary method by name. The request and the response are messages of that method. */
  async call(name: string, request: object, options: UnaryOptions = {}): Promise<object> {
    options.signal?.throwIfAborted();
    const method = this.#method(name);
    if (method.kind === "stream") {
      throw new LatticeError("invalid-argument", `${method.info.name} is a stream: use subscribe`);
    }
    this.#options.assertOpen();
    const { catchUp } = this.#options;
    const wait = (): Promise<void> | undefined =>
      method.kind === "command" ? catchUp.whenCurrent(options) : catchUp.whenReadable(options);
    // A late write can start another replay before this call continues.
    for (let waiting = wait(); waiting !== undefined; waiting = wait()) await waiting;
    assertMayCall(this.#replica, method);
    // Nothing may come between a command's reads and its write, so a new key must be on disk before it starts.
    const keying = method.kind === "command" ? this.#cipher?.whenReady() : undefined;
    if (keying !== undefined) return await keying.then(() => this.call(name, request, options));
    const message = toMessage(method.info.I, request);
    const reply =
      method.kind === "command"
        ? method.run(this.#commandContextOf(options), message)
        : method.run(this.#queryContext, message);
    // Most queries answer synchronously, and need not wait for a turn.
    return toMessage(method.info.O, reply instanceof Promise ? await reply : reply);
  }

  /**
   * Runs unary methods in order, up to the first error, and lets their writes share flushes. Resolves when the
   * writes are on disk.
   */
  pipeline<Reply>(
    calls: Iterable<PipelinedCall<Reply>>,
    options: CallOptions = {},
  ): Promise<Pipelined<Reply>> {
    const { writer, commits, guard, clock } = this.#options;
    return runPipeline(calls, {
      call: ({ name, request }, submit) => this.call(name, request, { ...options, submit }),
      submit: (payload, onWritten) => writer.submit(payload, onWritten),
      has: (id) => guard(() => this.#replica.log.has(id)),
      gather: () => commits.gather(pause(clock, 0)),
      clock,
    });
  }

  /** Runs a streaming method by name. */
  subscribe(name: string, request: object, options: CallOptions = {}): AsyncIterable<object> {
    const method = this.#method(name);
    if (method.kind !== "stream") {
      throw new LatticeError("invalid-argument", `${method.info.name} is not a stream: use call`);
    }
    this.#options.assertOpen();
    return this.#stream(method, method.info.I.create(request), options);
  }

  /** Returns the values that compete for one item. Throws `unimplemented` if the store type has no conflicts. */
  explain(subject: Uint8Array): Contest {
    this.#options.assertOpen();
    const { type, explain } = this.#options.type;
    if (explain === undefined)
      throw new LatticeError("unimplemented", `a ${type} has no conflicts to explain`);
    return explain(this.#queryContext, subject);
  }

  /**
   * Returns a stream position: it identifies this copy of the log, its content and its length. After a crash
   * or in a restored backup, other intentions may have the same log position. A revocation can change the past too.
   */
  position(
    at: Pick<Projected, "wseq" | "chainHash" | "cuts"> = this.#at(this.#replica.projection.cursor.wseq),
  ): Uint8Array {
    const content = at.chainHash
      .slice(0, INSTANCE_BYTES)
      .map((byte, index) => byte ^ this.#options.instance[index]! ^ (at.cuts?.[index] ?? 0));
    return concatBytes(content, u64be(at.wseq));
  }

  get #cipher(): Cipher | undefined {
    const type: Sealable = this.#options.type;
    return type.cipher;
  }

  #commandContextOf(options: UnaryOptions): CommandContext<unknown> {
    const { onWritten, submit = (payload) => this.#options.writer.submit(payload as object, onWritten) } =
      options;
    const holder = this.#fileHolder;
    if (holder === undefined)
      return (options.submit ?? onWritten) === undefined
        ? this.#commandContext
        : { ...this.#commandContext, submit };
    const holdFile = async (file: FileRef): Promise<boolean> => {
      const isHeld = await holder(file, options.signal);
      await this.#whenWritable(options);
      return isHeld;
    };
    // Copying an object with a getter is slow.
    return {
      ...this.#queryContext,
      author: this.#replica.self,
      role: ownRole(this.#replica),
      person: this.#replica.roster.person,
      schema: usableSchema(this.#replica, this.#options.type),
      pause: this.#commandContext.pause!,
      submit,
      holdFile,
    };
  }

  /** A command that has waited reads and writes next. Meanwhile a rebuild may have begun, or a new key become due. */
  async #whenWritable(options: CallOptions): Promise<void> {
    this.#options.assertOpen();
    let keying: Promise<void> | undefined;
    do {
      await keying;
      await this.#options.catchUp.whenCurrent(options);
    } while ((keying = this.#cipher?.whenReady()) !== undefined);
  }

  #at(wseq: number): Pick<Projected, "wseq" | "chainHash" | "cuts"> {
    const { log, projection } = this.#replica;
    return { wseq, chainHash: log.chainHashAt(wseq), cuts: projection.cuts() };
  }

  #method(name: string): StoreMethod {
    const { type, methods } = this.#options.type;
    const method = methods.get(name);
    if (method !== undefined) return method;
    const known = [...methods.keys()].join(", ");
    throw new LatticeError("unimplemented", `a ${type} has no method ${name}; it has ${known}`);
  }

  async *#stream(
    method: StoreMethod & { kind: "stream" },
    request: object,
    options: CallOptions,
  ): AsyncIterable<object> {
    const ended = new AbortController();
    const signal =
      options.signal === undefined ? ended.signal : AbortSignal.any([ended.signal, options.signal]);
    const watched = { ...options, signal };
    const context: StreamContext<unknown, unknown> = {
      ...this.#queryContext,
      position: () => this.position(),
      opsSince: (position) => this.#opsSince(position),
      changes: (until) => this.#readableChanges(this.#options.changes.subscribe(until), watched),
      isRebuilding: () => this.#replica.projection.isRebuilding,
      rest: (ms) => pause(this.#options.clock, ms, signal),
    };
    try {
      do await this.#options.catchUp.whenReadable(watched);
      while (this.#replica.projection.isRebuilding);
      assertMayCall(this.#replica, method);
      for await (const message of method.run(context, request, signal)) {
        // The role can be lowered while the stream runs.
        assertMayCall(this.#replica, method);
        yield toMessage(method.info.O, message);
      }
    } finally {
      ended.abort();
    }
  }

  /** Waits before each change until the state can be read, because consumers then read it. */
  async *#readableChanges(
    changes: AsyncIterable<Change<unknown> | Gap>,
    options: CallOptions,
  ): AsyncIterable<Change<unknown> | Gap> {
    for await (const change of changes) {
      await this.#options.catchUp.whenReadable(options);
      yield change;
    }
  }

  /** Returns an op that has an effect, or else one that has none for this reason. */
  #op(id: IntentionId, reason?: string): Op<unknown> | undefined {
    const witnessed = this.#replica.log.get(id);
    if (witnessed === undefined) return undefined;
    const ops = decodeOps(witnessed.intention);
    if (ops?.op.oneofKind !== "app" || this.#replica.projection.poisonReason(id) !== reason) return undefined;
    return decodeOp(this.#options.type, witnessed.intention, ops.op.app);
  }

  #opsSince(position: Uint8Array): Iterable<Op<unknown>> | undefined {
    if (position.length !== INSTANCE_BYTES + 8) return undefined;
    const { log } = this.#replica;
    const wseq = readSeqBe(position, INSTANCE_BYTES);
    if (wseq > log.head.wseq) return undefined;
    const isOurs = equalBytes(position, this.position(this.#at(wseq)));
    return isOurs ? this.#opsFrom(wseq + 1) : undefined;
  }

  *#opsFrom(wseq: number): Iterable<Op<unknown>> {
    const { log, projection } = this.#replica;
    for (const { intention, wseq: at } of log.records({ from: wseq })) {
      if (at > projection.cursor.wseq) return;
      const op = this.#op(intention.id);
      if (op !== undefined) yield op;
    }
  }

  #bind(): Methods<Client> {
    const bound: Record<string, unknown> = {};
    for (const [name, method] of this.#options.type.methods) {
      bound[name] = checkingRequests(method.info, (request, options) =>
        method.kind === "stream" ? this.subscribe(name, request, options) : this.call(name, request, options),
      );
    }
    return bound as Methods<Client>;
  }
}

/** A command must not use an old state: it would create conflicts with writes that it does not see. */
function withoutStale({ signal }: Cancellable): CallOptions {
  return signal === undefined ? {} : { signal };
}
