/** Runs clients that read and write a few random keys, and records every operation with its result. */
import { randomBytes, randomInt } from "node:crypto";
import type { KvOp, KvResult, Operation } from "@lattice/check";
import type { ClusterClient } from "@lattice/cluster/client";
import { isEtcdError } from "@lattice/etcd-proto";
import { LatticeError, utf8 } from "@lattice/model";
import { setTimeout as delay } from "node:timers/promises";
import { rangeOfWords } from "./words.ts";

export type KvHistory = readonly Operation<KvOp, KvResult>[];

export interface CheckRunOptions {
  readonly clientCount: number;
  readonly keyCount: number;
  readonly forMs: number;
  readonly signal: AbortSignal;
  readonly open: (client: number) => Promise<ClusterClient>;
}

/** Percentage of operations. The rest are deletes. */
const READS = 50;
const WRITES = 40;
/** The checker's search would take too long for a longer history. */
const OPERATIONS_MAX = 200_000;
/** Pause after a failed operation. */
const PAUSE_MS = 50;

/** With these errors, the operation certainly had no effect. */
const NOT_DONE = ["noLeader", "notLeader", "tooManyRequests", "noSpace", "notSupportedForLearner"] as const;

export class CheckRun {
  readonly prefix = `lattice-check/${randomBytes(4).toString("hex")}/`;
  readonly #options: CheckRunOptions;
  readonly #history: Operation<KvOp, KvResult>[] = [];
  #clock = 0;
  #written = 0;

  constructor(options: CheckRunOptions) {
    this.#options = options;
  }

  /** The range of all keys that this run may write. */
  get range() {
    return rangeOfWords({ key: this.prefix, isPrefix: true, isFromKey: false });
  }

  async run(): Promise<KvHistory> {
    const { clientCount, forMs, signal } = this.#options;
    const time = AbortSignal.any([signal, AbortSignal.timeout(forMs)]);
    await Promise.all(Array.from({ length: clientCount }, (_, client) => this.#use(client, time)));
    return this.#history;
  }

  async #use(number: number, time: AbortSignal): Promise<void> {
    await using client = await this.#options.open(number);
    while (!time.aborted && this.#history.length < OPERATIONS_MAX) {
      const isAnswered = await this.#one(client, number);
      if (isAnswered) continue;
      // The pause fails only when the time is up, which ends the loop.
      await delay(PAUSE_MS, undefined, { signal: time }).catch(() => undefined);
    }
  }

  /** Returns whether the operation succeeded. Omits it from the history if it certainly had no effect. */
  async #one(client: ClusterClient, number: number): Promise<boolean> {
    const op = this.#draw();
    const calledAt = ++this.#clock;
    try {
      const result = await call(client, op);
      this.#history.push({ client: number, op, result, calledAt, returnedAt: ++this.#clock });
      return true;
    } catch (error) {
      if (op.type !== "get" && !hadNoEffect(error)) {
        this.#history.push({ client: number, op, result: undefined, calledAt, returnedAt: undefined });
      }
      return false;
    }
  }

  #draw(): KvOp {
    const key = `${this.prefix}${randomInt(this.#options.keyCount)}`;
    const drawn = randomInt(100);
    if (drawn < READS) return { type: "get", key };
    if (drawn < READS + WRITES) return { type: "put", key, value: String(++this.#written) };
    return { type: "delete", key };
  }
}

async function call({ kv }: ClusterClient, op: KvOp): Promise<KvResult> {
  const key = utf8(op.key);
  switch (op.type) {
    case "get": {
      const [found] = (await kv.range({ key })).kvs;
      return found === undefined ? null : Buffer.from(found.value).toString();
    }
    case "delete":
      await kv.deleteRange({ key });
      return null;
    default:
      await kv.put({ key, value: utf8(op.value) });
      return null;
  }
}

/** Whether no member answered, or the answer proves that the operation had no effect. */
function hadNoEffect(error: unknown): boolean {
  if (isEtcdError(error, ...NOT_DONE)) return true;
  return error instanceof LatticeError && error.details["outcome"] === "not-sent";
}
