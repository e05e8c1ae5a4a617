/**
 * All methods that can be called over HTTP: those of the node, and those of its store types, which go through
 * `DynamicStoreService`. They use the same handlers as in process and over gRPC.
 */
import {
  callStream,
  callUnary,
  SUMMARY_OPTION,
  type AnyServiceHandlers,
  type LatticeHandlers,
} from "@lattice/rpc";
import { LatticeError, reason, reasonOf, withOutcome } from "@lattice/model";
import type { daemon } from "@lattice/proto";
import { PAIRED_DEVICE_OPTION } from "@lattice/rpc/describing";
import type { StoreType } from "@lattice/store";
import type { MethodInfo, ServiceInfo } from "@protobuf-ts/runtime-rpc";
import type { WaitOptions } from "./wait-header.ts";

export interface EndpointCall {
  readonly signal: AbortSignal;
  /** Name or id of the store; only for methods of a store type. */
  readonly store: string;
  /** Methods that only read ignore it. */
  readonly wait?: WaitOptions | undefined;
  /** Makes a query of a store type read the past. All other methods refuse it. */
  readonly atMs?: number | undefined;
  /** Gets the warnings of the store, for which the replies of a store type have no field. */
  readonly onWarnings?: (warnings: readonly string[]) => void;
}

export interface Endpoint {
  readonly method: MethodInfo;
  /** One line; may be empty. */
  readonly summary: string;
  /** Whether the method only reads, so that GET is allowed. */
  readonly isSafe: boolean;
  /** The value of the option `paired_device`, which the methods of the node declare in their proto file. */
  readonly pairedDevice: unknown;
  /** The store types that have this method; undefined for methods of the node. */
  readonly storeTypes: readonly string[] | undefined;
  /** Rejects with a `LatticeError`. */
  unary(request: object, call: EndpointCall): Promise<object>;
  stream(request: object, call: EndpointCall): AsyncIterable<object>;
}

export class Endpoints {
  /** Keys are service and method, such as `lattice.daemon.v1.NodeService/GetStatus`. */
  readonly #byName = new Map<string, Endpoint>();
  /** Full service names by short name; undefined if the short name is ambiguous. */
  readonly #fullNames = new Map<string, string | undefined>();

  constructor(
    services: readonly AnyServiceHandlers[],
    types: readonly StoreType[],
    handlers: LatticeHandlers,
  ) {
    for (const service of services) {
      this.#addService(service.service, (method) => ownEndpoint(service, method));
    }
    for (const [service, sharing] of Map.groupBy(types, (type) => type.service)) {
      const kinds = new Map([...sharing[0]!.methods.values()].map(({ info, kind }) => [info.name, kind]));
      this.#addService(service, (method) =>
        storeEndpoint(handlers, method, {
          isSafe: kinds.get(method.name) !== "command",
          storeTypes: sharing.map(({ type }) => type),
        }),
      );
    }
  }

  /** In the order of services and methods. */
  all(): Iterable<Endpoint> {
    return this.#byName.values();
  }

  /** Accepts full and short service names. Throws `not-found`. */
  find(service: string, method: string): Endpoint {
    const fullName = this.#fullNames.get(service) ?? service;
    const found = this.#byName.get(`${fullName}/${method}`);
    if (found !== undefined) return found;
    const isKnown = [...this.#byName.values()].some((each) => each.method.service.typeName === fullName);
    const what = isKnown ? `${fullName} has no method ${method}` : `there is no service ${service}`;
    throw new LatticeError("not-found", `${what}: see /api/openapi.json for a list`);
  }

  #addService(service: ServiceInfo, endpointOf: (method: MethodInfo) => Endpoint): void {
    const { typeName } = service;
    const simple = typeName.slice(typeName.lastIndexOf(".") + 1);
    this.#fullNames.set(simple, this.#fullNames.has(simple) ? undefined : typeName);
    for (const method of service.methods) this.#byName.set(`${typeName}/${method.name}`, endpointOf(method));
  }
}

/** We cannot annotate the health service, because gRPC defines it. It only reads, and paired devices may call it. */
const HEALTH_SERVICE = "grpc.health.v1.Health";

function ownEndpoint(handlers: AnyServiceHandlers, method: MethodInfo): Endpoint {
  const isHealth = handlers.service.typeName === HEALTH_SERVICE;
  const isSafe = isHealth || method.idempotency === "NO_SIDE_EFFECTS";
  return {
    method,
    summary: summaryOf(method),
    isSafe,
    pairedDevice: isHealth ? "allow" : method.options[PAIRED_DEVICE_OPTION],
    storeTypes: undefined,
    async unary(request, { signal, wait, atMs }) {
      if (atMs !== undefined) throw noPast(method);
      if (wait === undefined || isSafe) return callUnary(handlers, method, request, { signal });
      throw new LatticeError(
        "invalid-argument",
        "lattice-wait works only for methods of a store type; call StoreService/Wait afterwards instead",
      );
    },
    stream(request, { signal, atMs }) {
      if (atMs !== undefined) throw noPast(method);
      return callStream(handlers, method, request, { signal });
    },
  };
}

function noPast({ name }: MethodInfo): LatticeError {
  return new LatticeError("invalid-argument", `at works only for queries of a store type, not for ${name}`);
}

function storeEndpoint(
  handlers: LatticeHandlers,
  method: MethodInfo,
  { isSafe, storeTypes }: { isSafe: boolean; storeTypes: readonly string[] },
): Endpoint {
  const dynamicMethod = (name: string): MethodInfo =>
    handlers.dynamic.service.methods.find((each) => each.name === name)!;
  // `Call` runs both queries and commands, and only a command is unsafe to repeat after a timeout.
  const callMethod: MethodInfo = {
    ...dynamicMethod("Call"),
    idempotency: isSafe ? "NO_SIDE_EFFECTS" : undefined,
  };
  const resolve = handlers.store.service.methods.find(({ name }) => name === "Resolve")!;
  const callAt = handlers.store.service.methods.find(({ name }) => name === "CallAt")!;
  const waitMethod = handlers.store.service.methods.find(({ name }) => name === "Wait")!;
  const waitFor = async (
    { store, wait, signal }: EndpointCall,
    options: { dryRun: boolean; files?: readonly object[] },
  ): Promise<void> => {
    if (wait !== undefined && !isSafe)
      await callUnary(handlers.store, waitMethod, { ...wait, ...options, store, oneWrite: true }, { signal });
  };
  /**
   * Checks the store's type first: another type may have a method of the same name with a different request.
   */
  const callOf = async (request: object, { store, signal }: EndpointCall): Promise<object> => {
    if (store === "")
      throw new LatticeError("invalid-argument", "no store given: add ?store= with its name or id");
    const found = (await callUnary(handlers.store, resolve, { store }, { signal })) as daemon.Store;
    if (!storeTypes.includes(found.type)) {
      throw new LatticeError(
        "failed-precondition",
        `the store "${store}" is a ${found.type}, and ${method.name} of ${method.service.typeName} is for ${storeTypes.join(", ")}`,
      );
    }
    return { store, method: method.name, message: method.I.toBinary(method.I.create(request)) };
  };
  const decode = (reply: object): object => method.O.fromBinary((reply as daemon.CallReply).message);
  return {
    method,
    summary: summaryOf(method),
    isSafe,
    // The method is only another way to reach `DynamicStoreService`, so it is as open as that.
    pairedDevice: dynamicMethod(method.serverStreaming ? "Subscribe" : "Call").options[PAIRED_DEVICE_OPTION],
    storeTypes,
    async unary(request, call) {
      const { atMs, signal } = call;
      const wrapped = await callOf(request, call);
      await waitFor(call, { dryRun: true });
      const reply = await (atMs === undefined
        ? callUnary(handlers.dynamic, callMethod, wrapped, { signal })
        : callUnary(handlers.store, callAt, { ...wrapped, atMs: BigInt(atMs) }, { signal }));
      call.onWarnings?.((reply as daemon.CallReply).warnings);
      await waitFor(call, { dryRun: false, files: filesIn(request) }).catch((error: unknown) => {
        throw unconfirmed(LatticeError.from(error));
      });
      return decode(reply);
    },
    async *stream(request, call) {
      if (call.atMs !== undefined) throw noPast(method);
      const wrapped = await callOf(request, call);
      const events = callStream(handlers.dynamic, dynamicMethod("Subscribe"), wrapped, {
        signal: call.signal,
      });
      for await (const event of events) yield decode(event);
    },
  };
}

/** Returns the error of a wait that follows a write. If the wait has run out, its text says already that the write stays. */
function unconfirmed(error: LatticeError): LatticeError {
  const prefix = "written" in error.details ? "" : "written here, but not confirmed: ";
  return withOutcome(error, "written", reason`${prefix}${reasonOf(error)}`);
}

/** By convention, a request names its file in the field `file`. */
function filesIn({ file }: { file?: Partial<daemon.File> }): readonly object[] {
  return file?.hash instanceof Uint8Array && typeof file.size === "bigint" ? [file] : [];
}

function summaryOf({ options }: MethodInfo): string {
  const summary = options[SUMMARY_OPTION];
  return typeof summary === "string" ? summary : "";
}
