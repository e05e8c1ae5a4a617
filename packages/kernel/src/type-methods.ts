/**
 * Runs the methods of a store type on one store: commands, queries and streams. Driver. It reads the state
 * only if it is complete and up to date: see `whenReadable`.
 */
import {
  concatBytes,
  equalBytes,
  LatticeError,
  readSeqBe,
  u64be,
  type Broadcast,
  type FileRef,
  type IntentionId,
} from "@lattice/model";
import { Caches, checkingRequests } from "@lattice/store";
import type {
  Cache,
  CallOptions,
  Change,
  CommandContext,
  Contest,
  Gap,
  Methods,
  Op,
  Presence,
  QueryContext,
  StoreMethod,
  StoreType,
  StreamContext,
  Submitted,
} from "@lattice/store";
import { assertMayCall, ownRole } from "./call-permission.ts";
import { decodeOps, decodePayload } from "./decode-ops.ts";
import { PoisonReason } from "./poison-reasons.ts";
import type { Projected } from "./projection.ts";
import type { Replica } from "./replica.ts";
import { toMessage } from "./to-message.ts";

const INSTANCE_BYTES = 8;

/** See `CommandContext.holdFile`. */
export type FileHolder = (file: FileRef, signal: AbortSignal | undefined) => Promise<boolean>;

export interface TypeMethodsOptions<Client> {
  readonly replica: Replica;
  readonly type: StoreType<Client>;
  /** See `StoreOptions`. */
  readonly instance: Uint8Array;
  readonly changes: Broadcast<Change<unknown> | Gap>;
  readonly presence: Presence;
  readonly submit: (payload: object) => Promise<Submitted>;
  readonly assertOpen: () => void;
  /**
   * Returns undefined if the state can be read now. Otherwise resolves when it can. Throws `unavailable` if a
   * rebuild takes too long, and `unsupported-schema` if the store waits for newer software, unless `stale`
   * allows the old state.
   */
  readonly whenReadable: (options: CallOptions) => Promise<void> | undefined;
}

interface UnaryOptions extends CallOptions {
  /** Replaces the store's own `submit` for this call. */
  readonly submit?: CommandContext<unknown>["submit"];
}

export class TypeMethods<Client> {
  readonly #options: TypeMethodsOptions<Client>;
  readonly #replica: Replica;
  readonly #queryContext: QueryContext<unknown>;
  readonly #commandContext: CommandContext<unknown>;
  readonly #caches: Caches;
  /** See `Projection.restartCount`. */
  #cachedRestartCount = 0;
  #fileHolder: FileHolder | undefined;

  /** The typed methods of the store type's service. */
  readonly bound: Methods<Client>;

  constructor(options: TypeMethodsOptions<Client>) {
    this.#options = options;
    this.#replica = options.replica;
    this.#caches = new Caches({
      read: this.#replica.projection.app,
      position: () => this.position(),
      opsSince: (position) => this.#opsSince(position),
    });
    this.#queryContext = {
      read: this.#replica.projection.app,
      op: (id) => this.#op(id),
      cutOp: (id) => this.#op(id, PoisonReason.cut),
      cached: (cache) => this.#cached(cache),
      presence: options.presence,
    };
    this.#commandContext = {
      ...this.#queryContext,
      author: this.#replica.self,
      get role() {
        return ownRole(options.replica);
      },
      submit: (payload) => options.submit(payload as object),
    };
    this.bound = this.#bind();
  }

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
    const waiting = this.#options.whenReadable(method.kind === "command" ? withoutStale(options) : options);
    if (waiting !== undefined) await waiting;
    assertMayCall(this.#replica, method);
    const message = toMessage(method.info.I, request);
    const reply =
      method.kind === "command"
        ? method.run(this.#commandContextOf(options), message)
        : method.run(this.#queryContext, message);
    // Most queries answer synchronously, and need not wait for a turn.
    return toMessage(method.info.O, reply instanceof Promise ? await reply : reply);
  }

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

  #cached<Value>(cache: Cache<unknown, Value>): Value {
    const { restartCount, isRebuilding, app } = this.#replica.projection;
    if (isRebuilding) return cache.build(app);
    if (restartCount !== this.#cachedRestartCount) this.#caches.clear();
    this.#cachedRestartCount = restartCount;
    return this.#caches.get(cache);
  }

  #commandContextOf(options: UnaryOptions): CommandContext<unknown> {
    const { submit = this.#commandContext.submit } = options;
    const holder = this.#fileHolder;
    if (holder === undefined)
      return options.submit === undefined ? this.#commandContext : { ...this.#commandContext, submit };
    const holdFile = async (file: FileRef): Promise<boolean> => {
      const isHeld = await holder(file, options.signal);
      // The command reads the state next, and a rebuild may have begun.
      this.#options.assertOpen();
      await this.#options.whenReadable(withoutStale(options));
      return isHeld;
    };
    return { ...this.#commandContext, submit, holdFile };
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
    };
    try {
      await this.#options.whenReadable(watched);
      assertMayCall(this.#replica, method);
      for await (const message of method.run(context, request, signal)) {
        // The role can be lowered while the stream runs.
        assertMayCall(this.#replica, method);
        yield method.info.O.create(message);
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
      await this.#options.whenReadable(options);
      yield change;
    }
  }

  /** Returns an op that has an effect, or else one that has none for this reason. */
  #op(id: IntentionId, reason?: string): Op<unknown> | undefined {
    const witnessed = this.#replica.log.get(id);
    if (witnessed === undefined) return undefined;
    const ops = decodeOps(witnessed.intention);
    if (ops?.op.oneofKind !== "app" || this.#replica.projection.poisonReason(id) !== reason) return undefined;
    return decodePayload(this.#options.type, witnessed.intention, ops.op.app);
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
      bound[name] = checkingRequests<CallOptions>(method.info, (request, options) =>
        method.kind === "stream" ? this.subscribe(name, request, options) : this.call(name, request, options),
      );
    }
    return bound as Methods<Client>;
  }
}

/** A command must not use an old state: it would create conflicts with writes that it does not see. */
function withoutStale({ signal }: CallOptions): CallOptions {
  return signal === undefined ? {} : { signal };
}
