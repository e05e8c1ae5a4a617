/** Reads the methods of a store type from the node's descriptors, so any type works. */
import type { IMessageType } from "@protobuf-ts/runtime";
import type { daemon } from "@lattice/proto";
import type { LatticeClient } from "@lattice/rpc/calling";
import { messageTypesOf } from "@lattice/rpc/reflecting";
import { LatticeError } from "@lattice/model/errors";
import { methodKindOf, type MethodKind } from "@lattice/rpc/internal/method-kind";

export type Message = Record<string, unknown>;
export type MessageType = IMessageType<Message>;

export interface StoreMethod {
  readonly name: string;
  readonly kind: MethodKind;
  readonly summary: string;
  /** The lowest role that may call it. */
  readonly role: string;
  readonly request: MessageType;
  readonly reply: MessageType;
}

interface MethodOptions {
  readonly signal?: AbortSignal;
  /** Makes a query read the store as it was then. */
  readonly atMs?: number;
  /** Gets the writes that a command has made. */
  readonly onWrites?: (writes: readonly daemon.OwnWrite[]) => void;
}

export interface StoreMethods {
  /** Full name of the service. */
  readonly service: string;
  readonly byName: ReadonlyMap<string, StoreMethod>;
  /** Calls a method by name. Fails like the node if there is no such method. */
  call<Reply>(name: string, request: object, options?: MethodOptions): Promise<Reply>;
  subscribe<Event>(
    name: string,
    request: object,
    options?: { readonly signal?: AbortSignal },
  ): AsyncIterable<Event>;
}

export async function describeMethods(
  client: LatticeClient,
  store: string,
  signal: AbortSignal,
): Promise<StoreMethods> {
  const description = await client.dynamic.describe({ store }, { signal });
  const service = messageTypesOf(description.descriptors).service(description.service);
  const byName = new Map<string, StoreMethod>();
  for (const { name, kind, summary, role } of description.methods) {
    const info = service.methods.find((method) => method.name === name);
    if (info === undefined) {
      throw new LatticeError("internal", `the node does not describe ${description.service}.${name}`);
    }
    byName.set(name, { name, kind: methodKindOf(kind), summary, role, request: info.I, reply: info.O });
  }
  return callable(client, store, { service: description.service, byName });
}

function callable(
  client: LatticeClient,
  store: string,
  { service, byName }: Pick<StoreMethods, "service" | "byName">,
): StoreMethods {
  const methodOf = (name: string): StoreMethod => {
    const method = byName.get(name);
    if (method === undefined) throw new LatticeError("unimplemented", `${service} has no method ${name}`);
    return method;
  };
  const encode = ({ request }: StoreMethod, message: object): Uint8Array =>
    request.toBinary(request.create(message as Message));
  return {
    service,
    byName,
    call: async (name, request, options) => {
      const method = methodOf(name);
      const call = { store, method: name, message: encode(method, request) };
      const how = options?.signal && { signal: options.signal };
      const reply = await (options?.atMs === undefined
        ? client.dynamic.call(call, how)
        : client.store.callAt({ ...call, atMs: BigInt(options.atMs) }, how));
      options?.onWrites?.(reply.writes);
      return method.reply.fromBinary(reply.message) as never;
    },
    async *subscribe(name, request, options) {
      const method = methodOf(name);
      const call = { store, method: name, message: encode(method, request) };
      for await (const { message } of client.dynamic.subscribe(call, options)) {
        yield method.reply.fromBinary(message) as never;
      }
    },
  };
}
