/** Watches all keys of etcd and sends their changes to the cluster. What arrives during a step goes into the next. */
import { mvccpb } from "@lattice/etcd-proto";
import { LatticeError } from "@lattice/model";
import { verifyChange, type StoredChange } from "@lattice/mvcc";
import { portions } from "../../restore/portions.ts";
import { unsupportedChange } from "../../restore/unsupported-change.ts";
import { QUEUED_BYTES_MAX, SILENCE_MS_MAX, STEP_BYTES_MAX } from "../limits.ts";
import type { EtcdSource } from "./etcd-source.ts";
import type { ImportTarget } from "./import-target.ts";

export interface FollowerOptions {
  readonly source: EtcdSource;
  readonly target: ImportTarget;
  readonly signal: AbortSignal;
  readonly onStep: () => void;
}

export class Follower implements AsyncDisposable {
  readonly #options: FollowerOptions;
  /** Its reason is the failure that ended the follower. */
  readonly #ending = new AbortController();
  readonly #signal: AbortSignal;
  readonly #watching: Promise<void>;
  /** Whole revisions. */
  #queue: StoredChange[] = [];
  #queuedBytes = 0;
  #sending: Promise<void> | undefined;
  #changed = Promise.withResolvers<void>();

  constructor(options: FollowerOptions) {
    this.#options = options;
    this.#signal = AbortSignal.any([options.signal, this.#ending.signal]);
    this.#watching = this.#watch()
      .catch((error: unknown) => this.#ending.abort(error))
      .finally(() => this.#wake());
  }

  /** Resolves when the cluster has the revision. Rejects if the follower has failed. */
  async reach(revision: number): Promise<void> {
    const silence = setTimeout(() => this.#fail(lostTrack("the watch on etcd is silent")), SILENCE_MS_MAX);
    try {
      for (;;) {
        this.#signal.throwIfAborted();
        if (this.#options.target.revision >= revision) return;
        await this.#changed.promise;
        silence.refresh();
      }
    } finally {
      clearTimeout(silence);
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#ending.abort();
    await this.#watching;
    await this.#sending;
  }

  async #watch(): Promise<void> {
    const { source, target } = this.#options;
    const first = target.state.next!;
    let main = first.main - 1;
    let sub = 0;
    for await (const { events } of source.watch(first.main, this.#signal)) {
      for (const event of events) {
        const revision = Number(event.kv!.modRevision);
        // etcd 3.4 drops the deletes of a revision that it compacts while the watch is behind.
        if (revision !== main && revision !== main + 1)
          throw lostTrack(`the watch on etcd skipped revision ${main + 1}`);
        sub = revision === main ? sub + 1 : 0;
        main = revision;
        if (main > first.main || sub >= first.sub) this.#enqueue(changeOf(event, { main, sub }));
      }
      if (this.#queue.length > 0) this.#sending ??= this.#send();
      while (this.#queuedBytes > QUEUED_BYTES_MAX && !this.#signal.aborted) await this.#changed.promise;
    }
  }

  #enqueue(change: StoredChange): void {
    this.#queue.push(change);
    this.#queuedBytes += change.keyValue.length;
  }

  async #send(): Promise<void> {
    try {
      while (this.#queue.length > 0 && !this.#signal.aborted) await this.#sendQueue();
    } catch (error) {
      this.#fail(error);
    } finally {
      this.#sending = undefined;
    }
  }

  async #sendQueue(): Promise<void> {
    const { target, onStep } = this.#options;
    const steps = [...portions(this.#queue, ({ keyValue }) => keyValue.length, STEP_BYTES_MAX)];
    this.#queue = [];
    for (const [at, changes] of steps.entries()) {
      await target.replay(changes, { endsRevision: (steps[at + 1]?.[0]!.sub ?? 0) === 0 });
      for (const { keyValue } of changes) this.#queuedBytes -= keyValue.length;
      this.#wake();
      onStep();
    }
  }

  #fail(error: unknown): void {
    this.#ending.abort(error);
    this.#wake();
  }

  #wake(): void {
    this.#changed.resolve();
    this.#changed = Promise.withResolvers();
  }
}

function changeOf(
  { type, kv }: mvccpb.Event,
  { main, sub }: Pick<StoredChange, "main" | "sub">,
): StoredChange {
  const isDelete = type === mvccpb.Event_EventType.DELETE;
  const keyValue = mvccpb.KeyValue.toBinary(isDelete ? mvccpb.KeyValue.create({ key: kv!.key }) : kv!);
  const change = { main, sub, isDelete, keyValue };
  const { kind } = verifyChange(change);
  if (kind === "invalid")
    throw new LatticeError("corrupt", `etcd sent an invalid change for revision ${main}`);
  if (kind !== "valid") throw unsupportedChange(kv!);
  return change;
}

/** A new attempt finds out whether it can continue, or has to copy again. */
function lostTrack(text: string): LatticeError {
  return new LatticeError("unavailable", text);
}
