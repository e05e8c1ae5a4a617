/** Calls the methods of one store as the node describes them, and records the writes for the way back. */
import { isErrorCode, LatticeError } from "@lattice/model/errors";
import type { LatticeClient } from "@lattice/rpc/calling";
import { methodKindOf } from "@lattice/rpc/internal/method-kind";
import { messageTypesOf } from "@lattice/rpc/reflecting";
import { ImportWrites } from "./import-writes.ts";
import { has, methodsByPurpose, type Method, type Purpose } from "./methods.ts";
import type { Target } from "./target.ts";

export interface StoreCallsOptions {
  /** The id of the store. */
  readonly store: string;
  /** For a team: the id of the child with its data, by which the marks of release 0.6 name the store. */
  readonly dataStore?: string | undefined;
  /** The name of its type, for messages. */
  readonly type: string;
  readonly signal?: AbortSignal | undefined;
  /** Lets a store that needs newer software be read. It then shows its old data. */
  readonly stale?: boolean | undefined;
  readonly warn?: ((text: string) => void) | undefined;
}

type Request = Readonly<Record<string, unknown>>;
type Call = { method: string; message: Uint8Array };
type PipelineReply = Awaited<ReturnType<LatticeClient["store"]["pipeline"]>>;
type Members = Awaited<ReturnType<LatticeClient["store"]["listPeers"]>>;

const NEEDED: readonly (readonly [Target["shape"], ...Purpose[]])[] = [
  ["table", "dump", "load"],
  ["keys", "list", "batch"],
  ["log", "read", "append"],
];

const REFUSAL_CODES: ReadonlySet<LatticeError["code"]> = new Set([
  "conflict",
  "failed-precondition",
  "invalid-argument",
  "not-found",
  "permission-denied",
  "too-large",
]);

export class StoreCalls {
  readonly client: LatticeClient;
  readonly options: StoreCallsOptions;
  readonly shape: Target["shape"];
  /** The writes that the calls have made so far. */
  readonly writes = new ImportWrites();
  /** Whether a call has failed in such a way that it may have made writes that `writes` lacks. */
  mayLackWrites = false;
  readonly #methods: ReadonlyMap<Purpose, Method>;
  readonly #cancellable: { signal?: AbortSignal };
  #hasWarned = false;
  #hasPipeline = true;

  private constructor(client: LatticeClient, options: StoreCallsOptions, methods: readonly Method[]) {
    this.client = client;
    this.options = options;
    this.#methods = methodsByPurpose(methods);
    this.#cancellable = options.signal ? { signal: options.signal } : {};
    const found = NEEDED.find(([, ...purposes]) => purposes.every((purpose) => this.offers(purpose)));
    if (found === undefined)
      throw new LatticeError(
        "failed-precondition",
        `JSON Lines and CSV need keys, tables or a log, and this is a ${options.type}: use a signed export (.lattice)`,
      );
    this.shape = found[0];
  }

  /** Throws if the store has neither tables, nor keys, nor a log. */
  static async open(client: LatticeClient, options: StoreCallsOptions): Promise<StoreCalls> {
    const { store, signal } = options;
    const { descriptors, service, methods } = await client.dynamic.describe({ store }, signal && { signal });
    const messages = messageTypesOf(descriptors).service(service).methods;
    const described = methods.flatMap(({ name, kind }) => {
      const info = messages.find((each) => each.name === name || each.localName === name);
      return info === undefined ? [] : { name, kind: methodKindOf(kind), request: info.I, reply: info.O };
    });
    return new StoreCalls(client, options, described);
  }

  /** Whether the store has a method for the purpose, whose request has these fields. */
  offers(purpose: Purpose, ...fields: readonly string[]): boolean {
    const method = this.#methods.get(purpose);
    return method !== undefined && has(method.request, ...fields);
  }

  async call<Reply>(purpose: Purpose, request: Request): Promise<Reply> {
    const method = this.#methods.get(purpose)!;
    const isWrite = method.kind === "command" && request["dryRun"] !== true;
    // A write is not cancelled once it is sent, because only its reply says how to take it back.
    const { message, writes } = await this.#send(isWrite, () =>
      this.client.dynamic.call(this.#encoded(method, request), isWrite ? {} : this.#cancellable),
    );
    this.writes.add(writes);
    return method.reply.fromBinary(message) as Reply;
  }

  /**
   * Makes writes in their order, up to the first error, and calls `onDone` with the index of each. They share a request
   * and a sync of the disk. The node does not name them, so `writes` lacks them.
   */
  async writeInOrder(
    purpose: Purpose,
    requests: readonly Request[],
    onDone: (at: number) => void,
  ): Promise<void> {
    const calls = requests.map((request) => callOf(this.#methods.get(purpose)!, request));
    for (let at = 0; at < calls.length;) {
      const { messages, errorCode, errorMessage } = await this.#send(true, () =>
        this.#pipeline(calls.slice(at)),
      );
      for (const _ of messages) onDone(at++);
      if (errorCode !== "")
        throw new LatticeError(isErrorCode(errorCode) ? errorCode : "internal", errorMessage);
    }
  }

  /** A cluster has no pipeline, so it gets only the first call. */
  async #pipeline(calls: Call[]): Promise<PipelineReply> {
    const { store } = this.options;
    try {
      if (this.#hasPipeline) return await this.client.store.pipeline({ store, calls });
    } catch (error) {
      if (LatticeError.from(error).code !== "unimplemented") throw error;
      this.#hasPipeline = false;
    }
    const { message, warnings } = await this.client.dynamic.call({ store, ...calls[0]! });
    return { messages: [message], warnings, errorCode: "", errorMessage: "" };
  }

  async #send<Reply extends { warnings: string[] }>(
    isWrite: boolean,
    send: () => Promise<Reply>,
  ): Promise<Reply> {
    if (this.options.signal?.aborted) throw new LatticeError("cancelled", "the call was cancelled");
    const reply = await send().catch((error: unknown) => {
      this.mayLackWrites ||= isWrite && !isRefusal(LatticeError.from(error));
      throw error;
    });
    // A transfer makes many similar calls, so only the first reply with warnings counts.
    if (!this.#hasWarned) for (const text of reply.warnings) this.options.warn?.(text);
    this.#hasWarned ||= reply.warnings.length > 0;
    return reply;
  }

  async *pages<Page>(purpose: Purpose, request: Request): AsyncGenerator<Page> {
    let cursor: Uint8Array | undefined;
    do {
      const page: { next: Uint8Array } = await this.call(purpose, { ...request, cursor });
      yield page as Page;
      cursor = page.next;
    } while (cursor.length > 0);
  }

  async firstEvent<Event>(purpose: Purpose, request: Request): Promise<Event> {
    const method = this.#methods.get(purpose)!;
    const events = this.client.dynamic.subscribe(this.#encoded(method, request), this.#cancellable);
    for await (const { message } of events) return method.reply.fromBinary(message) as Event;
    throw new LatticeError("cancelled", "the call was cancelled");
  }

  async members(): Promise<Members> {
    return await this.client.store.listPeers({ store: this.options.store }, this.#cancellable);
  }

  #encoded(method: Method, request: Request): Call & { store: string; stale: boolean } {
    const { store, stale = false } = this.options;
    return { store, stale, ...callOf(method, request) };
  }
}

function callOf({ name, request: type }: Method, request: Request): Call {
  // The type of the message is known only at run time.
  return { method: name, message: type.toBinary(type.create(request as never)) };
}

/** Whether the node has surely written nothing. An error with a count says that it has stopped halfway. */
function isRefusal({ code, details }: LatticeError): boolean {
  return REFUSAL_CODES.has(code) && details["count"] === undefined;
}
