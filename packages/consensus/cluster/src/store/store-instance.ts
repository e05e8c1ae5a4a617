/** An open store of a member. It answers queries and streams, and runs commands if the member leads. */
import {
  Broadcast,
  concatBytes,
  equalBytes,
  LatticeError,
  readSeqBe,
  u64be,
  type HybridClock,
  type PubKey,
} from "@lattice/model";
import {
  Caches,
  isJsonStoreType,
  type Change,
  type Gap,
  type Op,
  type QueryContext,
  type StoreMethod,
  type StoreType,
  type StreamContext,
} from "@lattice/store";
import type { StoreChange } from "./apply-store-request.ts";
import { CommandRunner } from "./command-runner.ts";
import { CHANGES_PENDING_MAX } from "./limits.ts";
import { NO_PRESENCE } from "./no-presence.ts";
import { ResumedOps } from "./resumed-ops.ts";
import type { StoreOp, StoreOutcome } from "./store-request.ts";
import type { StoreState } from "./store-state.ts";

export interface StorePorts {
  readonly author: PubKey;
  readonly clock: HybridClock;
  readonly propose: (op: StoreOp) => Promise<StoreOutcome>;
  /** Resolves when the state of this member includes everything that was acknowledged before the call. */
  readonly readBarrier: () => Promise<void>;
  /** Runs a command on the leader and resolves with the encoded reply. */
  readonly atLeader: (store: string, method: string, message: Uint8Array) => Promise<Uint8Array>;
  readonly isLeader: () => boolean;
  /** See `CommandRunnerOptions` for these. */
  readonly onFull?: (() => void) | undefined;
  readonly requireSchema: (type: string, schema: number) => void;
  readonly commonSchema: (type: StoreType) => number;
}

type MethodOf<Kind extends StoreMethod["kind"]> = StoreMethod & { readonly kind: Kind };

const ID_BYTES = 8;

export class StoreInstance {
  readonly state: StoreState;
  readonly #ports: StorePorts;
  readonly #runner: CommandRunner;
  readonly #caches: Caches;
  readonly #resumed: ResumedOps;
  readonly #changes = new Broadcast<Change<unknown> | Gap>({
    pendingMax: CHANGES_PENDING_MAX,
    gap: ({ position }) => ({ kind: "gap", position }),
  });

  constructor(state: StoreState, ports: StorePorts) {
    this.state = state;
    this.#ports = ports;
    this.#resumed = new ResumedOps(state);
    const requireSchema = (schema: number): void => ports.requireSchema(state.type.type, schema);
    const commonSchema = (): number => ports.commonSchema(state.type);
    this.#caches = new Caches({
      read: { table: (name) => state.read.table(name) },
      position: () => this.#position(),
      // Refused ops keep their position in the log, and nothing marks them. So values are built again after each change.
      opsSince: () => undefined,
    });
    this.#runner = new CommandRunner({ state, ...ports, requireSchema, commonSchema, caches: this.#caches });
  }

  /** Takes a request message of the method and returns its reply, possibly with missing fields. */
  async call(name: string, request: object): Promise<object> {
    const method = this.method(name);
    if (method.kind === "stream") {
      throw new LatticeError("invalid-argument", `${method.info.name} is a stream: use subscribe`);
    }
    if (method.kind === "command") return this.#command(method, request);
    await this.#ports.readBarrier();
    return await method.run(this.#queryContext(), request);
  }

  /** Runs a command. To be called only on the leader. */
  async command(name: string, request: object): Promise<object> {
    return await this.#runner.run(this.method(name) as MethodOf<"command">, request);
  }

  async *subscribe(name: string, request: object, signal: AbortSignal): AsyncGenerator<object> {
    const method = this.method(name);
    if (method.kind !== "stream")
      throw new LatticeError("invalid-argument", `${method.info.name} is not a stream: use call`);
    await this.#ports.readBarrier();
    await this.#resumed.turn();
    yield* method.run(this.#streamContext(), request, signal);
  }

  /** Finds a method by its name in the `.proto` file or in code. Throws `unimplemented`. */
  method(name: string): StoreMethod {
    const { type } = this.state;
    const found = type.methods.values().find(({ info }) => info.name === name || info.localName === name);
    if (found !== undefined) return found;
    const known = Array.from(type.methods.values(), ({ info }) => info.name).join(", ");
    throw new LatticeError("unimplemented", `a ${type.type} has no method ${name}; it has ${known}`);
  }

  applied(change: StoreChange): void {
    this.#runner.applied(change);
    if (change.events.length === 0) return;
    this.#changes.publish({ kind: "change", events: change.events, position: this.#positionAt(change.seq) });
  }

  /** To be called when a snapshot has replaced the state with a later one. */
  replaced(): void {
    this.#runner.reset();
    this.#changes.publish({ kind: "gap", position: this.#position() });
  }

  leaderChanged(): void {
    this.#runner.reset();
  }

  close(): void {
    this.#changes.close();
  }

  async #command(method: MethodOf<"command">, request: object): Promise<object> {
    const { isLeader, atLeader } = this.#ports;
    if (isLeader()) return await this.#runner.run(method, request);
    const { I, O, localName } = method.info;
    const message = I.toBinary(this.#forLeader(request));
    return O.fromBinary(await atLeader(this.state.name, localName, message)) as object;
  }

  /** The leader may have an earlier version of a JSON type, so it gets the operation in the form that all members know. */
  #forLeader(request: { readonly op?: string }): object {
    const { type, row } = this.state;
    if (!isJsonStoreType(type) || type.oldestSchema === undefined || row.schema >= type.schema)
      return request;
    const fitted = type.json.fit(request.op ?? "", this.#runner.usableSchema());
    this.#runner.requireSchemaOf(fitted);
    return fitted;
  }

  #queryContext(): QueryContext<unknown> {
    return {
      read: this.state.read,
      op: (id) => this.state.op(id),
      cached: (cache) => this.#caches.get(cache),
      presence: NO_PRESENCE,
    };
  }

  #streamContext(): StreamContext<unknown, unknown> {
    return {
      ...this.#queryContext(),
      position: () => this.#position(),
      opsSince: (position) => this.#opsSince(position),
      changes: (signal) => this.#changes.subscribe(signal),
    };
  }

  #position(): Uint8Array {
    return this.#positionAt(this.state.row.seq);
  }

  /** Positions are the same on every member, so a stream can continue at another one. */
  #positionAt(seq: number): Uint8Array {
    return concatBytes(this.state.row.id.subarray(0, ID_BYTES), u64be(seq));
  }

  #opsSince(position: Uint8Array): Iterable<Op<unknown>> | undefined {
    const { id, seq: last, firstSeq } = this.state.row;
    if (
      position.length !== 2 * ID_BYTES ||
      !equalBytes(position.subarray(0, ID_BYTES), id.subarray(0, ID_BYTES))
    ) {
      return undefined;
    }
    const from = readSeqBe(position, ID_BYTES) + 1;
    // Returns undefined if this member is behind the position, or no longer has the ops after it.
    if (from > last + 1 || from < firstSeq) return undefined;
    return this.#resumed.from(from);
  }
}
