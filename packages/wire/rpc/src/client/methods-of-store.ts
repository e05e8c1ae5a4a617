/**
 * Typed methods for one store, over any client.
 */
import { checkArguments, checkOptions, kindOf } from "@lattice/model/check-arguments";
import { LatticeError } from "@lattice/model/errors";
import { idText } from "@lattice/model/id-text";
import {
  checkingRequests,
  serviceInfoOf,
  type CallOptions,
  type Methods,
  type ServiceClass,
} from "@lattice/store/methods";
import type { ServiceInfo } from "@protobuf-ts/runtime-rpc";
import type { LatticeClient } from "./client.ts";
import { pastTimeMs, refuseStreamAt } from "./past-time.ts";

export interface StoreOfType<Client> {
  /** The store's name, its id as bytes or text, or a unique prefix of the id. */
  readonly store: string | Uint8Array;
  /**
   * The client class of the store's type, such as `KvStoreClient`. A wrong type is noticed only when a method
   * is called.
   */
  readonly service: ServiceClass<Client>;
  /** Makes queries read the store as it was then: a date, or milliseconds since 1970. Commands and streams are refused. */
  readonly at?: Date | number | undefined;
  /** Gets each warning that comes with a reply, for example that this node was removed. */
  readonly onWarning?: ((warning: string) => void) | undefined;
}

export interface EncodedCall {
  readonly store: string;
  /** As in the `.proto`, such as `Put`. */
  readonly method: string;
  readonly message: Uint8Array;
  readonly stale?: boolean;
}

/** The part of `DynamicStoreService` that the methods of a store need. */
export interface EncodedCalls {
  call(request: EncodedCall, options?: CallOptions): Promise<{ message: Uint8Array }>;
  subscribe(request: EncodedCall, options?: CallOptions): AsyncIterable<{ message: Uint8Array }>;
}

/** Throws `invalid-argument` if an argument has the wrong type. */
export function methodsOfStore<Client>(
  client: Pick<LatticeClient, "dynamic"> & Partial<Pick<LatticeClient, "store">>,
  options: StoreOfType<Client>,
): Methods<Client> {
  checkArguments("the client of methodsOfStore", [client?.dynamic], ["dynamic: object"]);
  checkOptions("methodsOfStore", options, {
    store: "any?",
    service: "function",
    at: "any?",
    onWarning: "function?",
  });
  const { store, service, onWarning } = options;
  const calls = options.at === undefined ? client.dynamic : callsAt(client, options.at);
  const dynamic: EncodedCalls = {
    async call(request, callOptions) {
      const reply = await calls.call(request, callOptions);
      if (onWarning !== undefined) for (const warning of reply.warnings) onWarning(warning);
      return reply;
    },
    subscribe: (request, callOptions) => calls.subscribe(request, callOptions),
  };
  return methodsOver(dynamic, storeText(store), serviceInfoOf(service));
}

/** The time goes to a method of its own. */
function callsAt(
  client: Partial<LatticeClient>,
  at: Date | number,
): Pick<LatticeClient["dynamic"], "call" | "subscribe"> {
  checkArguments("the client of methodsOfStore", [client.store], ["store: object"]);
  const atMs = BigInt(pastTimeMs(at));
  return {
    call: ({ store = "", method = "", message = new Uint8Array(0) }, options) =>
      client.store!.callAt({ store, method, message, atMs }, options),
    subscribe: ({ method = "" }) => refuseStreamAt(method),
  };
}

/** The same for any way to send encoded calls, without checks of the arguments. */
export function methodsOver<Client>(
  dynamic: EncodedCalls,
  store: string,
  service: ServiceInfo,
): Methods<Client> {
  const methods = service.methods.map((method) => {
    const { I, O, name, localName, serverStreaming } = method;
    const requestOf = (request: object, { stale }: CallOptions = {}) => ({
      store,
      method: name,
      message: I.toBinary(I.create(request)),
      ...(stale === true && { stale }),
    });
    const call = async (request: object, options?: CallOptions): Promise<object> =>
      O.fromBinary((await dynamic.call(requestOf(request, options), options)).message);
    const subscribe = async function* (request: object, options?: CallOptions): AsyncIterable<object> {
      for await (const { message } of dynamic.subscribe(requestOf(request, options), options))
        yield O.fromBinary(message);
    };
    return [localName, checkingRequests(method, serverStreaming ? subscribe : call)] as const;
  });
  return Object.fromEntries(methods) as Methods<Client>;
}

function storeText(store: unknown): string {
  if (typeof store === "string") return store;
  if (store instanceof Uint8Array) return idText(store);
  throw new LatticeError(
    "invalid-argument",
    `methodsOfStore: store must be the name or id of a store, not ${kindOf(store)}`,
  );
}
