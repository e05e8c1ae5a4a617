/**
 * Calls the methods of the selected store for an import or an export of JSON Lines or CSV.
 *
 * The command knows no store type by name. The node describes the methods of the store, `KeyValueStore` and
 * `Table` pick those that they need with `find`, and `call` encodes and decodes their messages.
 */
import { LatticeError } from "@lattice/model";
import type { daemon } from "@lattice/proto";
import { ImportWrites } from "@lattice/rpc/internal/importing";
import type { Context } from "../line/context.ts";
import { storeKey } from "../session/store-key.ts";
import type { StoreMethod } from "../session/store-methods.ts";

const REFUSAL_CODES: ReadonlySet<LatticeError["code"]> = new Set([
  "conflict",
  "failed-precondition",
  "invalid-argument",
  "not-found",
  "permission-denied",
  "too-large",
]);

export class StoreCalls {
  readonly id: string;
  readonly type: string;
  /** The writes that the calls have made so far. */
  readonly writes = new ImportWrites();
  /** Whether a call has failed in such a way that it may have made writes that `writes` lacks. */
  mayLackWrites = false;
  readonly #context: Context;
  readonly #methods: readonly StoreMethod[];
  #hasWarned = false;

  private constructor(
    context: Context,
    store: { id: string; type: string; methods: readonly StoreMethod[] },
  ) {
    this.#context = context;
    this.id = store.id;
    this.type = store.type;
    this.#methods = store.methods;
  }

  static async open(context: Context): Promise<StoreCalls> {
    const store = await context.store();
    const methods = [...(await context.session.methodsOf(store, context.signal)).values()];
    return new StoreCalls(context, { id: storeKey(store), type: store.type, methods });
  }

  /** Returns undefined unless exactly one method fits. With several, the command cannot know which one is meant. */
  find(fits: (method: StoreMethod) => boolean): StoreMethod | undefined {
    const found = this.#methods.filter(fits);
    return found.length === 1 ? found[0] : undefined;
  }

  /**
   * Returns the id of the person whose device this node is, or the node's own key if it has no person in the store.
   * Returns undefined if the node is not a member.
   */
  async person(): Promise<Uint8Array | undefined> {
    const own = (await this.#listPeers()).peers.find(({ self }) => self);
    return own?.person?.id ?? own?.peer;
  }

  async role(): Promise<string | undefined> {
    return (await this.#listPeers()).peers.find(({ self }) => self)?.role;
  }

  /** Whether other devices can write to the store, and this node is connected to no member and no keeper. */
  async isCutOff(): Promise<boolean> {
    const { peers, keepers } = await this.#listPeers();
    const hasOtherWriters = peers.some(({ self, role }) => !self && role !== "reader");
    return hasOtherWriters && ![...peers, ...keepers].some(({ self, live }) => live && !self);
  }

  async #listPeers(): Promise<daemon.ListPeersReply> {
    const { client, signal } = this.#context;
    return await (await client()).store.listPeers({ store: this.id }, { signal });
  }

  /** Shows only the warnings of the first reply that has any, because a transfer makes many similar calls. */
  async call({ kind, rpc, request, reply }: StoreMethod, fields: Record<string, unknown>): Promise<object> {
    const { client, output, signal, stale } = this.#context;
    const call = {
      store: this.id,
      method: rpc,
      // The type of the message is known only at run time, so `fields` needs a cast.
      message: request.toBinary(request.create(fields as never)),
      // With `--stale`, a store that needs newer software can still be read, and shows its old data.
      stale,
    };
    const { dynamic } = await client();
    const isWrite = kind === "command" && fields["dryRun"] !== true;
    if (signal.aborted) throw new LatticeError("cancelled", "the call was cancelled");
    // A write is not cancelled once it is sent, because only its reply says how to take it back.
    const { message, warnings, writes } = await dynamic
      .call(call, isWrite ? {} : { signal })
      .catch((error: unknown) => {
        this.mayLackWrites ||= isWrite && !isRefusal(LatticeError.from(error));
        throw error;
      });
    this.writes.add(writes);
    if (!this.#hasWarned) for (const text of warnings) output.warn(text);
    this.#hasWarned ||= warnings.length > 0;
    return reply.fromBinary(message);
  }

  async firstEvent({ rpc, request, reply }: StoreMethod, fields: Record<string, unknown>): Promise<object> {
    const { client, signal } = this.#context;
    const call = { store: this.id, method: rpc, message: request.toBinary(request.create(fields as never)) };
    for await (const { message } of (await client()).dynamic.subscribe(call, { signal }))
      return reply.fromBinary(message);
    throw new LatticeError("cancelled", "the call was cancelled");
  }
}

/** Whether the node has surely written nothing. An error with a count says that it has stopped halfway. */
function isRefusal({ code, details }: LatticeError): boolean {
  const { count } = details;
  return REFUSAL_CODES.has(code) && count === undefined;
}
