/**
 * Runs the commands of one store on the leader. A command reads the store, checks its request and submits
 * ops, each for a fixed position in the log of the store.
 *
 * Commands already see the effect of pending ops and append theirs after them, so many ops can be pending at
 * once. If another op takes such a position, for example one from the previous leader, the pending ops after it
 * are not applied either. Their commands then run again on the new state.
 *
 * Rules
 *  1. An op is applied only after the very ops that its command saw. So everything that the command read still
 *     holds. The position (`StoreOp.seq`) proves this only if no op was pending, because another op can take the
 *     position of a pending one. So an op also names the pending op before it (`StoreOp.after`).
 *  2. A command may answer or fail only when all ops that it saw are applied. Without an op of its own, it also
 *     needs a later read barrier to pass with no other op in between.
 *  3. If one of its ops may have been applied, a command does not run again, and its error does not make a
 *     client send it again.
 */
import { EtcdError } from "@lattice/etcd-proto";
import {
  equalBytes,
  LatticeError,
  type HybridClock,
  type Hlc,
  type IntentionId,
  type PubKey,
} from "@lattice/model";
import type { Caches, CommandContext, Op, StateReader, StoreMethod, Submitted } from "@lattice/store";
import { applyOp } from "./apply-op.ts";
import type { StoreChange } from "./apply-store-request.ts";
import { CommandRun, invitesRetry, Overtaken } from "./command-run.ts";
import { sequenceOp, readOp, type SequencedOp } from "./compose-op.ts";
import { PAYLOAD_BYTES_MAX, PENDING_OPS_MAX, RUNS_MAX } from "./limits.ts";
import { NO_PRESENCE } from "./no-presence.ts";
import { Overlay } from "./overlay.ts";
import type { StoreOp, StoreOutcome } from "./store-request.ts";
import type { StoreState } from "./store-state.ts";

export interface CommandRunnerOptions {
  readonly state: StoreState;
  /** The author of all ops. */
  readonly author: PubKey;
  readonly clock: HybridClock;
  readonly caches: Caches;
  /** Resolves when this member has applied the op. Rejects if the outcome is unknown. */
  readonly propose: (op: StoreOp) => Promise<StoreOutcome>;
  readonly readBarrier: () => Promise<void>;
  /** A write was refused because too many are pending. */
  readonly onFull?: (() => void) | undefined;
  /**
   * Throws `failed-precondition` if some member could not apply an op of this schema. Called only if the
   * store does not need that schema yet.
   */
  readonly requireSchema: (schema: number) => void;
  /** Returns the highest schema of the type that all members report, or 0. */
  readonly commonSchema: () => number;
}

interface Position {
  readonly seq: number;
  readonly timestamp: Hlc;
}

type Command = StoreMethod & { readonly kind: "command" };

export class CommandRunner {
  readonly #options: CommandRunnerOptions;
  readonly #overlay: Overlay;
  /** Submitted but not yet applied, oldest first. */
  #pending: SequencedOp[] = [];
  /** The outcome of the op that was submitted last. */
  /** Increases when pending ops may have been overtaken. Commands from before must run again. */
  #generation = 0;
  /** Calls that wait for pending ops. */
  readonly #waiting: (() => void)[] = [];

  constructor(options: CommandRunnerOptions) {
    this.#options = options;
    this.#overlay = new Overlay(options.state.read);
  }

  /** Takes a request message of the method and returns its reply, possibly with missing fields. */
  async run(method: Command, request: object): Promise<object> {
    for (let runs = 1; ; runs++) {
      const run = new CommandRun(this.#generation);
      try {
        const answer = await answerOf(() => method.run(this.#contextOf(run), request));
        if (!run.isDecidedByOps && !(await this.#holds(run))) throw new Overtaken();
        return answer();
      } catch (error) {
        if (invitesRetry(error) && (await run.mayHaveWritten())) throw EtcdError.of("timeoutDueToLeaderFail");
        if (!(error instanceof Overtaken)) throw error;
        if (runs === RUNS_MAX) throw tooManyOthers();
      }
    }
  }

  /** Throws `failed-precondition` if an op with this payload needs a schema that some member lacks. Returns its schema. */
  requireSchemaOf(payload: object): number {
    const { type } = this.#options.state;
    const usable = this.usableSchema();
    const schema = type.schemaOf?.(payload, usable) ?? type.schema;
    if (schema > usable) this.#options.requireSchema(schema);
    return schema;
  }

  /** To be called when this member has applied an op of the store. */
  applied({ seq, id }: Pick<StoreChange, "seq" | "id">): void {
    const [first] = this.#pending;
    if (first?.seq !== seq || !equalBytes(first.id, id)) return this.reset();
    this.#pending.shift();
    this.#overlay.settle(seq);
    this.#wake();
  }

  /** Drops all pending ops, because they may never be applied. */
  reset(): void {
    this.#generation += 1;
    this.#wake();
    if (this.#pending.length === 0) return;
    this.#pending = [];
    this.#overlay.clear();
  }

  #contextOf(run: CommandRun): CommandContext<unknown> {
    const { state, author, caches } = this.#options;
    const onRead = (): void => run.saw(this.#pending.at(-1)?.seq ?? 0);
    const read: StateReader = { table: (name) => this.#overlay.table(name, onRead) };
    const usableSchema = (): number => this.usableSchema();
    return {
      read,
      op: (id) => {
        onRead();
        return state.op(id) ?? this.#pendingOp(id);
      },
      cached: (cache) => (this.#pending.length === 0 ? caches.get(cache) : cache.build(read)),
      presence: NO_PRESENCE,
      author,
      role: "owner",
      get schema() {
        return usableSchema();
      },
      submit: (payload) => this.#submit(run, payload as object),
    };
  }

  /** The overlay can refer to ops that are not applied yet. */
  #pendingOp(id: IntentionId): Op<unknown> | undefined {
    const sequenced = this.#pending.find((each) => equalBytes(each.id, id));
    return sequenced && readOp(this.#options.state.type, sequenced);
  }

  /** The position of the last op, pending or applied. */
  #position(): Position {
    const last = this.#pending.at(-1);
    if (last !== undefined) return last;
    const { seq, timestamp } = this.#options.state.row;
    return { seq, timestamp };
  }

  async #submit(run: CommandRun, payload: object): Promise<Submitted> {
    const generation = this.#generation;
    if (run.generation !== generation) throw new Overtaken();
    const op = this.#compose(payload);
    const sequenced = sequenceOp(this.#options.state.row.id, op);
    this.#pending.push(sequenced);
    const { tx, takeBack } = this.#overlay.write(op.seq);
    applyOp({ type: this.#options.state.type, op: sequenced, tx, takeBack });
    let outcome: StoreOutcome;
    try {
      const proposed = this.#options.propose(op);
      run.submitted(op.seq, proposed);
      outcome = await proposed;
    } catch (error) {
      if (generation === this.#generation) this.reset();
      throw error;
    }
    if (outcome.kind !== "applied") {
      if (generation === this.#generation) this.reset();
      throw new Overtaken();
    }
    run.applied({ seq: op.seq, generation: this.#generation });
    return { id: sequenced.id, hash: sequenced.hash };
  }

  #compose(payload: object): StoreOp {
    const { state, author, clock } = this.#options;
    const { type, name } = state;
    const message = type.payload.create(payload) as object;
    const bytes = type.payload.toBinary(message);
    if (bytes.length > PAYLOAD_BYTES_MAX) {
      throw new LatticeError(
        "too-large",
        `a write of ${bytes.length} bytes is over the limit of ${PAYLOAD_BYTES_MAX}`,
      );
    }
    if (this.#pending.length >= PENDING_OPS_MAX) {
      this.#options.onFull?.();
      throw new LatticeError(
        "resource-exhausted",
        `${PENDING_OPS_MAX} writes of this store are in progress; try again`,
      );
    }
    if (type.files?.inOp(message) === true) {
      throw new LatticeError(
        "unimplemented",
        "a cluster keeps no files: store a value, or use a store of a node",
      );
    }
    const schema = this.requireSchemaOf(message);
    const { seq, timestamp: last } = this.#position();
    clock.witness(last);
    const after = this.#pending.at(-1)?.id;
    const timestamp = clock.tick();
    return { kind: "op", store: name, seq: seq + 1, after, author, timestamp, schema, payload: bytes };
  }

  /** The schema in which the next op is written. It does not fall behind an earlier op if a member disconnects. */
  usableSchema(): number {
    const { row, type } = this.#options.state;
    const used = Math.max(row.schema, this.#pending.at(-1)?.schema ?? 0);
    return used >= type.schema ? used : Math.max(used, this.#options.commonSchema());
  }

  /** Checks rule 2. */
  async #holds(run: CommandRun): Promise<boolean> {
    if (!run.hasSubmitted) await this.#options.readBarrier();
    while (run.generation === this.#generation && (this.#pending[0]?.seq ?? Infinity) <= run.seenSeq) {
      await new Promise<void>((resolve) => this.#waiting.push(resolve));
    }
    return run.generation === this.#generation;
  }

  #wake(): void {
    for (const wake of this.#waiting.splice(0)) wake();
  }
}

/**
 * Returns a function that returns the reply or throws the error of the command, so that neither is used
 * before it is known to hold.
 */
async function answerOf(run: () => object | Promise<object>): Promise<() => object> {
  try {
    const reply = await run();
    return () => reply;
  } catch (error) {
    if (error instanceof Overtaken) throw error;
    return () => {
      throw error;
    };
  }
}

function tooManyOthers(): LatticeError {
  return new LatticeError("conflict", "too many concurrent writes to this store; try again");
}
