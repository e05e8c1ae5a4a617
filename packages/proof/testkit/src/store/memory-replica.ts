/**
 * A node's copy of a store in memory, to test its type. It has no disk, network or clock; time is a counter.
 *
 * It treats a store type as the kernel does: each operation is applied once, after its parents, with its
 * payload decoded from bytes. A `Refusal`, or a row that is too large, rolls the operation back. The kernel
 * also records other errors of `apply` as rejections, but here they are thrown, because they are bugs of the
 * type.
 */
import {
  assert,
  Broadcast,
  bytesKey,
  compareBytes,
  concatBytes,
  equalBytes,
  sha256All,
  LatticeError,
  toHex,
  u64be,
  type Hlc,
  type IntentionId,
  type PubKey,
} from "@lattice/model";
import {
  allTables,
  Caches,
  Refusal,
  type AppliedOp,
  type AppliedWrites,
  type AuthorRole,
  type Change,
  type CommandContext,
  type Gap,
  type Methods,
  type Op,
  type QueryContext,
  type StoreMethod,
  type StoreType,
  type StreamContext,
  type Submitted,
} from "@lattice/store";
import { authorNamed } from "../fakes/named-keys.ts";
import { CHANGES_PENDING_MAX, CLOCK_START, PAYLOAD_BYTES_MAX } from "../limits.ts";
import { assertEvents } from "./assert-events.ts";
import { composeOp, readOp, withSchema, type MemoryOp, type OpRole } from "./memory-op.ts";
import { MemoryPresence } from "./memory-presence.ts";
import { loadSnapshot, NO_SNAPSHOT, takeSnapshot } from "./memory-snapshot.ts";
import { MemoryState } from "./memory-state.ts";

export interface ReplicaOptions {
  /** Any name. The author's key is derived from it. */
  readonly author: string;
  /** The initial clock, an HLC. Each operation advances it by one. */
  readonly clock?: bigint;
  /** The role with which its operations count. Default: writer. The option `role` of methods is not enforced. */
  readonly role?: AuthorRole;
  /** The name of its person's first device. Default: `author`. */
  readonly person?: string;
  /** The version of its store, in which it writes. Default: that of a new store. */
  readonly schema?: number;
  /** Whether its store has a window, which `prune` needs. */
  readonly hasWindow?: boolean;
}

export interface RoleChange {
  readonly id: IntentionId;
  readonly role: OpRole;
}

const MAY_BE_COVERED = new Error("the operation may be covered");

/** Applies its own operations at once. */
export class MemoryReplica<Client = unknown> {
  readonly type: StoreType<Client>;
  readonly author: PubKey;
  readonly log: MemoryOp[] = [];
  /**
   * The reason for each rejected operation, by its id in hex. For rows that are too large, the reason
   * contains the length, unlike in the kernel.
   */
  readonly refused = new Map<string, string>();
  /** The methods of the store type, as a node's store has them. */
  readonly methods: Methods<Client>;
  /**
   * While true, applied operations count as not durable, and their changes are not published until `flush()`.
   */
  holdsChanges = false;
  readonly presence: MemoryPresence;

  readonly #options: ReplicaOptions;
  readonly #byId = new Map<string, MemoryOp>();
  readonly #heads = new Map<string, IntentionId>();
  readonly #seqByAuthor = new Map<string, number>();
  readonly #subscriptions = new Set<object>();
  readonly #changes = new Broadcast<Change<unknown> | Gap>({
    pendingMax: CHANGES_PENDING_MAX,
    gap: ({ position }) => ({ kind: "gap", position }),
  });
  readonly #caches = new Caches({
    read: { table: (name) => this.state.reader.table(name) },
    position: () => this.position(),
    opsSince: (position) => this.opsSince(position),
  });
  #state: MemoryState;
  #snapshot = NO_SNAPSHOT;
  #waiting: Change<unknown>[] = [];
  #clock: bigint;

  constructor(type: StoreType<Client>, options: ReplicaOptions) {
    this.type = type;
    this.author = authorNamed(options.author);
    this.presence = new MemoryPresence(this.author);
    this.#options = options;
    this.#state = new MemoryState(allTables(type));
    this.#clock = options.clock ?? CLOCK_START;
    const methods = [...type.methods].map(([name, method]) => [name, this.#callerOf(method)]);
    this.methods = Object.fromEntries(methods) as Methods<Client>;
  }

  get state(): MemoryState {
    return this.#state;
  }

  /** The number of streams that are subscribed to changes. */
  get subscriptionCount(): number {
    return this.#subscriptions.size + Number(this.presence.isWatched);
  }

  has(id: IntentionId): boolean {
    return this.#byId.has(bytesKey(id));
  }

  /** Returns undefined if the replica does not have the operation, if it is cut or covered, or if it cannot be decoded. */
  op(id: IntentionId): Op<any> | undefined {
    const entry = this.#uncovered(id);
    return entry === undefined || this.#isCut(entry) ? undefined : readOp(this.type, entry);
  }

  /** Creates an operation that this replica would write now, without applying it. */
  compose(payload: object, author: PubKey = this.author): MemoryOp {
    const { payload: message } = this.type;
    const complete = message.create(payload) as object;
    const bytes = message.toBinary(complete);
    const schema =
      this.type.schemaOf?.(complete, this.#options.schema ?? this.type.schema) ?? this.type.schema;
    const seq = (this.#seqByAuthor.get(bytesKey(author)) ?? 0) + 1;
    const timestamp = (this.#clock + 1n) as Hlc;
    const parents = [...this.#heads.values()].sort(compareBytes);
    const composed = withSchema(composeOp(this.type, { author, seq, timestamp, parents, bytes }), schema);
    const { role, person } = this.#options;
    return { ...composed, ...(role && { role }), ...(person && { person: authorNamed(person) }) };
  }

  /** Throws `too-large` if the payload does not fit into an intention. */
  submit(payload: object): MemoryOp {
    const composed = this.compose(payload);
    const { length } = composed.bytes;
    if (length > PAYLOAD_BYTES_MAX) {
      throw new LatticeError(
        "too-large",
        `a write of ${length} bytes is over the limit of ${PAYLOAD_BYTES_MAX}`,
      );
    }
    this.apply(composed);
    return composed;
  }

  /** Applies an operation whose parents are present. Returns false if it was applied before. */
  apply(entry: MemoryOp): boolean {
    if (this.has(entry.op.id)) return false;
    this.#note(entry);
    // `applyCut` may write rows, and a cache is not told of cut operations.
    if (this.#isCut(entry)) this.#caches.clear();
    const events = this.#applyToState(entry);
    this.#settle();
    this.#publish({ kind: "change", events, position: this.position() });
    return true;
  }

  /**
   * Does what a node does when it learns of a revocation: undoes the operations in the given order, then applies them
   * with their new roles. Rebuilds the state if the type has no `undo`. Each id may occur once, and must not be covered.
   */
  reapply(changes: readonly RoleChange[]): void {
    const isUndone = this.#undo(changes);
    this.#caches.clear();
    const entries = changes.map((change) => this.#changeRole(change));
    if (!isUndone) this.#state = loadSnapshot(this.type, this.#snapshot);
    for (const entry of isUndone ? entries : this.log.slice(this.#snapshot.count)) {
      this.refused.delete(toHex(entry.op.id));
      this.#applyToState(entry);
    }
    this.#settle();
    this.#publishGap();
  }

  /**
   * Does what a checkpoint does: replaces all operations so far with a snapshot of the tables. The type cannot get them
   * any more, but they stay in `log`, so that other replicas can pull them.
   */
  prune(): void {
    if (this.#options.hasWindow !== true)
      throw new LatticeError(
        "failed-precondition",
        "this replica cannot be pruned: create it with hasWindow: true",
      );
    const covered = new Set(this.#byId.keys());
    this.#snapshot = takeSnapshot(this.type, { state: this.state, covered, before: this.#snapshot });
    this.#state = loadSnapshot(this.type, this.#snapshot);
    this.#caches.clear();
    this.#publishGap();
  }

  /** Applies all operations that only the other replica has, in its order. */
  pull(other: MemoryReplica<Client>): void {
    for (const entry of other.log) this.apply(entry);
  }

  /** Makes all applied operations durable and publishes their changes as one. */
  flush(): void {
    const position = this.#waiting.at(-1)?.position;
    if (position === undefined) return;
    const events = this.#waiting.splice(0).flatMap((change) => change.events);
    if (events.length > 0) this.#changes.publish({ kind: "change", events, position });
  }

  /** Simulates a restart: returns a replica with the same log, rows and presence, and nothing else. */
  reopen(): MemoryReplica<Client> {
    const next = new MemoryReplica(this.type, this.#options);
    for (const entry of this.log) next.#note(entry);
    for (const [id, reason] of this.refused) next.refused.set(id, reason);
    for (const { author, key, value } of this.presence.list()) next.presence.receive(author, key, value);
    next.#state = new MemoryState(allTables(this.type), this.state.rows());
    next.#snapshot = this.#snapshot;
    return next;
  }

  position(): Uint8Array {
    return concatBytes(u64be(0), u64be(this.log.length));
  }

  opsSince(position: Uint8Array): Iterable<Op<any>> | undefined {
    const count = [...Array(this.log.length + 1).keys()].find(
      (index) => compareBytes(concatBytes(u64be(0), u64be(index)), position) === 0,
    );
    if (count === undefined || count < this.#snapshot.count) return undefined;
    return this.log
      .slice(count)
      .flatMap(({ op }) => (this.refused.has(toHex(op.id)) ? [] : (this.op(op.id) ?? [])));
  }

  queryContext(): QueryContext<any> {
    return {
      read: { table: (name) => this.state.reader.table(name) },
      op: (id) => this.op(id),
      cutOp: (id) => this.#cutOp(id),
      appliedWrites: () => this.#appliedWrites(),
      hasWindow: this.#options.hasWindow === true,
      cached: (cache) => this.#caches.get(cache),
      presence: this.presence,
    };
  }

  commandContext(): CommandContext<any> {
    return {
      ...this.queryContext(),
      author: this.author,
      role: this.#options.role ?? "writer",
      person: authorNamed(this.#options.person ?? this.#options.author),
      schema: this.#options.schema,
      submit: (payload) => this.#submitted(payload),
    };
  }

  streamContext(): StreamContext<any, any> {
    return {
      ...this.queryContext(),
      position: () => this.position(),
      opsSince: (position) => this.opsSince(position),
      changes: (signal) => this.#subscribe(signal),
    };
  }

  #appliedWrites(): AppliedWrites {
    const ops = this.log.map(({ op }) => op);
    const cutIds = this.log.filter((entry) => this.#isCut(entry)).map(({ op }) => op.id);
    // An author that has used a sequence number twice has forked.
    const forkedIds = [...Map.groupBy(ops, ({ author, seq }) => `${bytesKey(author)} ${seq}`).values()]
      .filter((rivals) => rivals.length > 1)
      .flatMap(([first]) =>
        ops.filter(({ author }) => equalBytes(author, first!.author)).map(({ id }) => id),
      );
    const inOrder = ops.toSorted((a, b) => compareBytes(a.id, b.id));
    return {
      // All replicas in memory belong to one store.
      storeId: new Uint8Array(16),
      latest: [...new Map(inOrder.map((op) => [bytesKey(op.author), op])).values()],
      pastDigest: sha256All([...cutIds.sort(compareBytes), ...forkedIds.sort(compareBytes)]),
      // No write is ever redated here.
      clockAt: () => undefined,
      hasWrite: (author, idStart) =>
        ops.some(
          (op) => equalBytes(op.id.subarray(0, idStart.length), idStart) && equalBytes(op.author, author),
        ),
    };
  }

  async #submitted(payload: object): Promise<Submitted> {
    const { op } = this.submit(payload);
    return { id: op.id, hash: op.hash };
  }

  #note(entry: MemoryOp): void {
    const { op, parents } = entry;
    assert(
      parents.every((parent) => this.has(parent)),
      "delivery is causal",
    );
    for (const parent of parents) this.#heads.delete(bytesKey(parent));
    this.#heads.set(bytesKey(op.id), op.id);
    this.#byId.set(bytesKey(op.id), entry);
    this.log.push(entry);
    const seq = this.#seqByAuthor.get(bytesKey(op.author)) ?? 0;
    this.#seqByAuthor.set(bytesKey(op.author), Math.max(seq, op.seq));
    if (op.timestamp > this.#clock) this.#clock = op.timestamp;
  }

  #uncovered(id: IntentionId): MemoryOp | undefined {
    return this.#snapshot.covered.has(bytesKey(id)) ? undefined : this.#byId.get(bytesKey(id));
  }

  /** Returns false if the state must be rebuilt. As in the kernel, it must if `undo` asks for an operation that may be covered. */
  #undo(changes: readonly RoleChange[]): boolean {
    if (this.type.undo === undefined) return false;
    const undone = new Set<string>();
    const applied = (id: IntentionId): AppliedOp<any> | undefined => {
      if (this.#snapshot !== NO_SNAPSHOT && this.#uncovered(id) === undefined) throw MAY_BE_COVERED;
      return undone.has(bytesKey(id)) ? undefined : this.#applied(id);
    };
    try {
      for (const { id } of changes) {
        const op = applied(id);
        if (op !== undefined) this.state.transaction((tx) => this.type.undo?.(tx, op, applied));
        undone.add(bytesKey(id));
      }
    } catch (error) {
      if (error !== MAY_BE_COVERED) throw error;
      return false;
    }
    return true;
  }

  #cutOp(id: IntentionId): Op<any> | undefined {
    const entry = this.#uncovered(id);
    return entry !== undefined && this.#isCut(entry) && !this.refused.has(toHex(id))
      ? readOp(this.type, entry)
      : undefined;
  }

  #changeRole({ id, role }: RoleChange): MemoryOp {
    const entry = this.#uncovered(id);
    assert(entry !== undefined, "the replica has the operation, and no checkpoint covers it");
    const changed = { ...entry, role };
    this.#byId.set(bytesKey(id), changed);
    this.log[this.log.indexOf(entry)] = changed;
    return changed;
  }

  /** Returns an operation that `apply` or `applyCut` has accepted. As in the kernel, it has no role. */
  #applied(id: IntentionId): AppliedOp<any> | undefined {
    const entry = this.#byId.get(bytesKey(id));
    if (entry === undefined || this.refused.has(toHex(id))) return undefined;
    const isCut = this.#isCut(entry);
    const op = isCut && this.type.applyCut === undefined ? undefined : readOp(this.type, entry);
    return op && { ...op, isCut };
  }

  #settle(): void {
    const { ordering } = this.type;
    if (ordering === undefined) return;
    this.state.transaction((tx) =>
      ordering.settle(tx, (error) => {
        throw error;
      }),
    );
  }

  #applyToState(entry: MemoryOp): readonly unknown[] {
    const { role = "writer", person = entry.op.author } = entry;
    const decoded = readOp(this.type, entry);
    try {
      if (decoded === undefined) throw new Refusal("undecodable");
      const hasSeen = (id: Uint8Array): boolean => this.#hasSeen(entry, id);
      const { layoutOf, firstSchema, schema } = this.type;
      const layout = layoutOf?.(this.#options.schema ?? firstSchema ?? schema);
      const op = { ...decoded, hasSeen, ...(layout && { layout }) };
      return this.state.transaction((tx) => {
        const events: unknown =
          role === "cut" || this.#isCut(entry)
            ? (this.type.applyCut?.(tx, op) ?? [])
            : this.type.apply(tx, { ...op, role, ...(this.type.tracksPeople === true && { person }) });
        assertEvents(events);
        return events;
      });
    } catch (error) {
      if (!isRefusal(error)) throw error;
      this.refused.set(toHex(entry.op.id), error.message);
      return [];
    }
  }

  #isCut({ op, role = "writer", person = op.author }: MemoryOp): boolean {
    return (
      role === "cut" ||
      (op.payload !== undefined && this.type.allows?.({ ...op, role, people: [person] }) === false)
    );
  }

  #hasSeen({ op, parents }: MemoryOp, id: Uint8Array): boolean {
    if (this.type.tracksSeen !== true) throw new Error("op.hasSeen needs tracksSeen: true in defineStore");
    if (this.#options.hasWindow === true && this.type.asksSeen?.(op.payload) === false)
      throw new Error("op.hasSeen was called for an operation for which asksSeen returns false");
    if (this.#snapshot.forgotten.has(bytesKey(id))) return false;
    // The loop of a set also visits what is added meanwhile.
    const past = new Set(parents.map(bytesKey));
    for (const key of past) for (const parent of this.#byId.get(key)!.parents) past.add(bytesKey(parent));
    return past.has(bytesKey(id));
  }

  #publish(change: Change<unknown>): void {
    this.#waiting.push(change);
    if (!this.holdsChanges) this.flush();
  }

  #publishGap(): void {
    this.flush();
    this.#changes.publish({ kind: "gap", position: this.position() });
  }

  #subscribe(signal: AbortSignal): AsyncIterable<Change<any> | Gap> {
    const changes = this.#changes.subscribe(signal)[Symbol.asyncIterator]();
    const end = (): void => void this.#subscriptions.delete(changes);
    if (!signal.aborted) this.#subscriptions.add(changes);
    signal.addEventListener("abort", end, { once: true });
    const iterator: AsyncIterator<Change<any> | Gap> = {
      next: () => changes.next(),
      return: () => {
        end();
        return changes.return!();
      },
    };
    return { [Symbol.asyncIterator]: () => iterator };
  }

  #callerOf(method: StoreMethod): unknown {
    const { info } = method;
    switch (method.kind) {
      case "stream":
        return (request: object, options?: { signal?: AbortSignal }) =>
          completed(
            info.O,
            method.run(
              this.streamContext(),
              info.I.create(request),
              options?.signal ?? new AbortController().signal,
            ),
          );
      case "command":
        return async (request: object) =>
          info.O.create(await method.run(this.commandContext(), info.I.create(request)));
      case "query":
        return async (request: object) =>
          info.O.create(await method.run(this.queryContext(), info.I.create(request)));
    }
  }
}

async function* completed(
  type: StoreMethod["info"]["O"],
  events: AsyncIterable<object>,
): AsyncIterable<object> {
  for await (const event of events) yield type.create(event) as object;
}

/** Includes the errors of the storage for rows that are too large. */
function isRefusal(error: unknown): error is Error {
  if (error instanceof Refusal) return true;
  return error instanceof LatticeError && (error.code === "too-large" || error.code === "invalid-argument");
}
